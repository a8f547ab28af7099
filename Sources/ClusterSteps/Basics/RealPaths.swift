import ClusterModel
import RunEngine

/// Where some paths of a host lead, so that two names of one file compare as equal.
struct RealPaths: ChangingFact {
    static let name = "host.real-paths"
    let command: RemoteCommand

    init(of paths: [String]) { command = RemoteCommand(Script.realPaths, paths.uniqued) }

    struct Value: Codable, Sendable, Hashable {
        var targets: [String: String] = [:]

        subscript(path: String) -> String { targets[path] ?? path }
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        try SectionedOutput(complete: answer).lines("paths").reduce(into: Value()) { value, line in
            let pair = line.split(separator: "\t").map(String.init)
            guard pair.count == 2 else { throw IncompleteAnswer(section: "paths") }
            value.targets[pair[0]] = pair[1]
        }
    }
}

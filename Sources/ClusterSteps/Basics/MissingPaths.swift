import ClusterModel
import RunEngine

/// Which of some paths do not exist on a host.
struct MissingPaths: ChangingFact {
    static let name = "host.missing-paths"
    let command: RemoteCommand

    init(among paths: [String]) { command = RemoteCommand(Script.missingPaths, paths) }

    func parse(_ answer: ProbeBatch.Answer) throws -> [String] {
        try SectionedOutput(complete: answer).lines("missing")
    }
}

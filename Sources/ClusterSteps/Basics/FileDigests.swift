import ClusterModel
import RunEngine

/// The digests of files by path, for files that may contain keys; missing files are omitted.
struct FileDigests: ChangingFact {
    static let name = "files.digests"

    let command: RemoteCommand

    init(_ paths: [String]) { command = RemoteCommand(Script.fileDigests, paths) }

    func parse(_ answer: ProbeBatch.Answer) throws -> [String: String] {
        try SectionedOutput(succeeded: answer).lines("digests").reduce(into: [:]) { digests, line in
            let parts = line.split(separator: " ", maxSplits: 1).map(String.init)
            guard parts.count == 2 else { throw IncompleteAnswer(section: "digests") }
            digests[parts[1]] = parts[0]
        }
    }
}

import ClusterModel
import Testing

@testable import RollbookCLI

@Suite("Where the files of a runbook are")
struct RunbookFolderTests {
    @Test(
        "a name from --set or of a shipped runbook is in the current folder, any other beside the runbook",
        arguments: [
            ("given.yaml", "/etc/own.yaml", true), ("named.yaml", "/etc/own.yaml", false),
            ("named.yaml", "cluster-create.yaml (built in)", true),
        ]
    )
    func found(name: String, runbook: String, isHere: Bool) throws {
        let surroundings = try Surroundings.current()
        let folder = RunbookFolder(surroundings: surroundings, given: ["given.yaml"])
        let path = try folder.path(of: name, namedIn: SourceLocation(file: runbook, line: 1, column: 1))
        #expect(path == (isHere ? surroundings.absolute(name) : "/etc/\(name)"))
    }
}

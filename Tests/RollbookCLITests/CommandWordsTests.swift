import ClusterModel
import Testing

@testable import RollbookCLI

@Suite("A command line that asks for work")
struct CommandWordsTests {
    @Test(
        "never ends with 0 without it",
        arguments: [
            "run nightly-backup --version 1.34 --yes", "plan rolling-upgrade --version",
            "run node-remove -h worker1",
            "run nightly-backup --yes --help", "backups verify --level 3 --version", "journal",
            "run nightly-backup --version=1.34 --yes", "run node-remove -host m1", "run nightly-backup -yh",
            "run node-remove -h worker1 --dead", "run nightly-backup -qy --help",
        ]
    )
    func refused(line: String) async {
        #expect(await Rollbook.run(line.split(separator: " ").map(String.init)) == .usage)
    }

    @Test(
        "is not one that asks for help or the version",
        arguments: ["--version", "--help", "run --help", "run nightly-backup -h", "help run"]
    )
    func answered(line: String) {
        #expect(CommandWords(line.split(separator: " ").map(String.init)).refusalOfEarlyExit == nil)
    }
}

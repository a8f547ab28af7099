import ArgumentParser
import ClusterModel
@testable import ClusterSteps
import RunEngine
import TestSupport
import Testing

@testable import RollbookCLI

@Suite("The flags of a runbook")
struct RunbookFlagTests {
    private let trial: RunbookTrial

    init() throws { trial = try RunbookTrial() }

    private func given(_ line: String) throws -> [String: String] {
        let arguments = try RunbookLine(line.words)?.forParser ?? line.words
        let command = try #require(try RootCommand.parseAsRoot(arguments) as? RunCommand)
        return try command.inputs.given(to: try trial.runbook(command.runbook)).values
    }

    @Test(
        "set its inputs",
        arguments: [
            ("run rolling-upgrade --version 1.34 --drain-timeout 5m --yes", ["version": "1.34", "drainTimeout": "5m"]),
            ("run --version=1.34 -yi a.yaml rolling-upgrade --no-rehearse", ["version": "1.34", "rehearse": "false"]),
            ("run --version 1.34.3 --fix preflight", ["version": "1.34.3", "fix": "true"]),
            ("run --fix preflight --version 1.34.3", ["version": "1.34.3", "fix": "true"]),
            ("run preflight --fix false --on m1", ["fix": "false"]),
            ("run objects-restore --objects a/b --other-ca --objects c/d", ["objects": "a/b,c/d", "otherCA": "true"]),
            ("run node-remove --set host=w1 --delete-emptydir-data", ["host": "w1", "deleteLocalData": "true"]),
            ("run etcd-member-remove --member m1", ["host": "m1"]),
            ("run etcd-maintenance --min-gain-mib -1", ["gain": "-1"]),
            ("run objects-restore --namespace=a=b", ["namespace": "a=b"]),
        ] as [(String, [String: String])]
    )
    func read(line: String, values: [String: String]) throws { #expect(try given(line) == values) }

    @Test(
        "are refused with the flag as it was typed",
        arguments: [
            ("run rolling-upgrade --drain-timout 5m", "--drain-timout", "did you mean '--drain-timeout'?"),
            ("run nightly-backup --yse", "--yse", "did you mean '--yes'?"),
            ("run rolling-upgrade --version --yes", "--version", "needs a value"),
            ("run node-remove --host w1 --host w2", "--host", "given twice"),
            ("run node-remove --set host=w1 --host w2", "--host", "given twice"),
            ("run rolling-upgrade --no-rehearse=true", "--no-rehearse", "takes no value"),
            ("run preflight --check", "--check", "this command has no such option"),
        ]
    )
    func refused(line: String, place: String, words: String) {
        let refusal = #expect(throws: OperatorMessage.self) { try given(line) }
        #expect(refusal?.code == .usage && refusal?.place == place && refusal?.event.contains(words) == true)
    }

    @Test("a wrong value is refused at its flag")
    func wrongValue() throws {
        let whole = try WholeRunbook(try trial.runbook("node-remove"), including: trial.runbook)
        let refusal = #expect(throws: OperatorMessage.self) {
            try whole.check(
                inputs: ["host": "worker1", "drainTimeout": "soon"],
                flags: ["drainTimeout": "--drain-timeout"],
                in: .sample(),
                files: RunbookFolder(surroundings: trial.surroundings)
            )
        }
        #expect(refusal?.place == "--drain-timeout")
    }

    @Test("the reserved ones are the options of the commands")
    func reserved() throws {
        let options = try RunbookLine.commands.flatMap { try CommandDescription.of($0).shownArguments }
        let names = options.flatMap { $0.names ?? [] }.filter { $0.kind == "long" }.map(\.name)
        #expect(Set(names + ["help"]) == RunbookInput.reservedFlags)
    }

    @Test("one flag has one type in all shipped runbooks, and none is reserved")
    func oneMeaning() throws {
        let byFlag = Dictionary(grouping: try RunbookSource.shipped().flatMap(\.inputs), by: \.flag)
        #expect(RunbookInput.reservedFlags.isDisjoint(with: byFlag.keys))
        // The version is that of whatever the runbook installs.
        for (flag, inputs) in byFlag where flag != "version" {
            #expect(Set(inputs.map { $0.isList ? .strings : $0.type }).count == 1, "--\(flag)")
        }
    }

    @Test(
        "are completed, with their values",
        arguments: [
            ("inv", ["inventory"]), ("backups ver", ["verify"]), ("run etcd-res", ["etcd-restore"]),
            ("plan rolling-upgrade --dr", ["--drain-timeout"]), ("run rolling-upgrade --no", ["--no-rehearse"]),
            ("run master-replace --host ", ["m1"]), ("run node-remove --host=w", ["--host=w1"]),
            ("run etcd-member-replace --reason b", ["bad-disk"]), ("run etcd-restore --backup ", ["latest"]),
            ("run failover-drill --faults proxy,e", ["proxy,etcd"]), ("run preflight --set f", ["fix="]),
            ("run node-remove --set host=w", ["host=w1"]), ("run preflight --without ", ["m1", "w1"]),
            ("health --format p", ["prometheus"]), ("run etcd-restore --identity ", []),
        ] as [(String, [String])]
    )
    func completed(line: String, candidates: [String]) throws {
        let words = line.split(separator: " ", omittingEmptySubsequences: false).map(String.init)
        #expect(try Completion(words, trial.surroundings).candidates == candidates)
    }
}

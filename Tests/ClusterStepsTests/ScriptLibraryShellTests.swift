import RemoteShell
import TestSupport
import Testing

@testable import ClusterModel
@testable import ClusterSteps
@testable import RunEngine

@Suite("A script's outcome, and running kubeadm, in a real shell")
struct ScriptLibraryShellTests {
    @Test("the shell and Swift give each outcome the same exit code", arguments: ScriptOutcome.allCases.dropFirst())
    func sameCodes(outcome: ScriptOutcome) async throws {
        let tree = try HostTree(try #require(HostName("worker1")))
        defer { tree.remove() }
        let answer = try await tree.run(RemoteCommand([Script.scriptOutcome, #"end_as "$1" why"#], ["\(outcome)"]))
        #expect(answer.exitCode == outcome.rawValue && answer.errorOutput == Array("why\n".utf8))
    }

    @Test("the code of an earlier release keeps its meaning only for the script that had it")
    func earlierCodes() {
        let outcome = OperationOutcome(exitCode: 3, output: [], errorOutput: [])
        #expect(outcome.ending(earlier: [3: .rolledBack]) == .rolledBack)
        #expect(outcome.ending() == .failed)
    }

    private func kubeadm(_ script: String, seconds: String = "20") async throws -> (Int, String, String) {
        let tree = try HostTree(try #require(HostName("master1")))
        defer { tree.remove() }
        try tree.program("kubeadm", script)
        let call: StaticString = #"run_kubeadm "$1" init phase etcd --config /dev/null"#
        let answer = try await tree.run(RemoteCommand([Script.kubeadm, call], [seconds]))
        return (answer.exitCode, answer.text, String(decoding: answer.errorOutput, as: UTF8.self))
    }

    @Test(
        "kubeadm's error becomes one line",
        arguments: [
            ("W1230 a warning\nno such file\nTo see the stack trace of this error", "no such file"),
            (
                "[preflight] errors:\n\t[ERROR Swap]: on\n\t[ERROR Mem]: low\nerror: failed",
                "[ERROR Swap]: on [ERROR Mem]: low"
            ),
            ("error: cannot parse:\n  line 5: twice\nTo see the stack trace", "error: cannot parse: line 5: twice"),
            ("", "it ended with 1"),
        ]
    )
    func errors(printed: String, shown: String) async throws {
        let ended = try await kubeadm("printf '%s\\n' '\(printed)' >&2; exit 1")
        #expect(ended == (1, "", "kubeadm init phase etcd: \(shown)\n"))
    }

    @Test("kubeadm's output is passed on without its warnings, and a timeout is named")
    func outputAndTimeout() async throws {
        #expect(try await kubeadm("echo result; echo 'W1230 a warning' >&2") == (0, "result\n", ""))
        #expect(
            try await kubeadm("exec sleep 60", seconds: "1") == (
                124, "", "kubeadm init phase etcd: timeout after 1 s\n"
            )
        )
    }
}

import ClusterModel
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("A node that is still Ready from before its reboot")
struct RebootedNodeTests {
    private var trial = KubernetesTrial()

    private var isCordoned: Bool { trial.kubernetes.now.nodes.contains { $0.name == "worker1" && $0.isCordoned } }

    /// Reboots worker1 at once, and lets its kubelet report that after these seconds.
    private func reboot(kubeletAfter seconds: Int) {
        trial.engine.hosts["worker1"].responder = { host, script, _ in
            if script == Script.rebootHost.description {
                defer { host.bootNumber += 1 }
                return CommandResult(text: "boot-\(host.bootNumber)\n")
            }
            guard script == Script.rebootHostLook.description else { return nil }
            return CommandResult(text: "boot-\(host.bootNumber)\nrunning\n")
        }
        let back = trial.engine.time.uptime + .seconds(seconds)
        trial.engine.hosts.inject { [kubernetes = trial.kubernetes, time = trial.engine.time] _ in
            kubernetes.node("worker1") { $0.boot = time.uptime >= back ? "boot-2" : "boot-1" }
            return nil
        }
    }

    private func run(_ kinds: [String], gate: [String] = []) async throws -> Executor.Ending {
        let steps = kinds.map { KubernetesTrial.call($0) }
        let plan = try await trial.engine.plan(
            .toy([.toy(on: "worker1", gates: gate.map { KubernetesTrial.call($0) }, steps)])
        )
        return try await trial.engine.execute(plan, on: try trial.engine.foldJournal(for: plan))
    }

    @Test("the uncordon waits for the kubelet", arguments: [(200, ExitCode.done), (400, .deadline)])
    func uncordon(seconds: Int, code: ExitCode) async throws {
        reboot(kubeletAfter: seconds)
        let ending = try await run(["node.cordon", "reboot", "node.uncordon"], gate: ["node.ready"])
        #expect(ending.exitCode == code, "\(ending.problems)")
        #expect(ending.problems.contains { $0.event.contains("has not reported since the reboot") } == (code != .done))
        #expect(isCordoned == (code != .done))
    }

    @Test("the gate waits for the kubelet", arguments: [(200, ExitCode.done), (900, .deadline)])
    func gate(seconds: Int, code: ExitCode) async throws {
        reboot(kubeletAfter: seconds)
        let ending = try await run(["reboot"], gate: ["node.ready"])
        #expect(ending.exitCode == code, "\(ending.problems)")
        #expect(ending.problems.contains { $0.event.contains("has not reported since the reboot") } == (code != .done))
    }

    @Test("only a hook that runs on the host may start the kubelet afterwards", arguments: [HostDuty.pods, .api])
    mutating func hook(duty: HostDuty) async throws {
        var hook = HostHook(name: "agent", hosts: [try #require(HostName("worker1"))])
        hook.duties = [duty]
        hook.after = HostHook.Command(run: "true", on: .host, timeout: .minutes(1))
        trial = KubernetesTrial(hooks: [hook])
        reboot(kubeletAfter: 2000)
        let ending = try await run(["node.cordon", "reboot", "node.uncordon", "hook.after"], gate: ["node.ready"])
        #expect(isCordoned == (duty == .api), "\(ending.problems)")
    }

    @Test("without the gate, a later stage may start the kubelet, so the uncordon does not wait")
    func noGate() async throws {
        reboot(kubeletAfter: 900)
        let ending = try await run(["node.cordon", "reboot", "node.uncordon"])
        #expect(ending.exitCode == .done && !isCordoned, "\(ending.problems)")
    }

    @Test("the uncordon does not wait if it has no cordon to remove", arguments: [false, true])
    func nothingToRemove(byOperator: Bool) async throws {
        trial.kubernetes.node("worker1") { $0.isCordoned = byOperator }
        reboot(kubeletAfter: 400)
        let ending = try await run(["reboot", "node.uncordon"], gate: ["node.ready"])
        #expect(ending.exitCode == .done && isCordoned == byOperator, "\(ending.problems)")
    }

    @Test("the boot id of a host that the run did not reboot does not matter")
    func notRebooted() async throws {
        trial.kubernetes.node("worker1") { $0.boot = "another" }
        let ending = try await run(["node.cordon", "node.uncordon"], gate: ["node.ready"])
        #expect(ending.exitCode == .done, "\(ending.problems)")
    }
}

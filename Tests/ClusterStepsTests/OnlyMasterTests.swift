import ClusterModel
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("The only master after its reboot")
struct OnlyMasterTests {
    @Test(
        "the uncordon waits for its API server, up to settleTimeout",
        arguments: [(200, ExitCode.done), (400, .deadline)]
    )
    func uncordon(secondsDown: Int, code: ExitCode) async throws {
        let trial = KubernetesTrial(masters: 1)
        let plan = try await trial.engine.plan(.toy([.toy(on: "master1", [KubernetesTrial.call("node.uncordon")])]))
        trial.kubernetes.node("master1") { ($0.isCordoned, $0.by) = (true, "20261120T221302Z-9f3a12c4") }
        let back = trial.engine.time.uptime + .seconds(secondsDown)
        trial.engine.hosts.inject { [kubernetes = trial.kubernetes, time = trial.engine.time] _ in
            kubernetes.master("master1") { $0.isReady = time.uptime >= back }
            return nil
        }
        let ending = try await trial.engine.execute(plan, on: try trial.engine.foldJournal(for: plan))
        #expect(ending.exitCode == code, "\(ending.problems)")
        #expect(trial.kubernetes.now.nodes.first?.isCordoned == (code != .done))
    }
}

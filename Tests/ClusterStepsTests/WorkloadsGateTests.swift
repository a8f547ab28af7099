import ClusterModel
import Journal
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("kubernetes.workloads")
struct WorkloadsGateTests {
    @Test("after a batch that evicted nothing, it does not list the cluster's workloads")
    func nothingEvicted() async throws {
        let trial = KubernetesTrial()
        trial.addPod("old") { ($0.node, $0.isReady) = ("worker2", false) }
        #expect(try await trial.verdict(WorkloadsGate(), after: ["worker1"]).remarks.isEmpty)
        #expect(try await trial.gate("kubernetes.workloads")?.remarks.count == 1)
    }

    @Test("in a resumed run, it does not wait for the pods of a later node that is still drained")
    func laterNode() async throws {
        let trial = KubernetesTrial()
        trial.deployWeb()
        let steps = ["node.cordon", "node.drain", "kubernetes.wait-workloads", "node.uncordon"].map {
            KubernetesTrial.call($0)
        }
        let gate = KubernetesTrial.call("kubernetes.workloads")
        let plan = try await trial.engine.plan(
            .toy([.toy(on: "workers", pace: .serial([.count(1)]), gates: [gate], steps)])
        )
        let journal = try trial.engine.foldJournal(for: plan)
        let held = try await trial.engine.execute(plan, on: journal) { event in
            guard case .stepEnded(_, let host, _, _, _, _) = event, host.text == "worker2" else { return }
            trial.kubernetes.change { $0.isFull = true }
        }
        let resumed = try await trial.engine.execute(plan, on: try trial.engine.resumed(journal))
        for ending in [held, resumed] {
            #expect(ending.problems.map(\.place) == ["worker2/kubernetes.wait-workloads"], "\(ending.problems)")
        }
    }
}

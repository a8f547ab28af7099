import Testing

@testable import ClusterSteps

@Suite("The restart of add-ons after a restore")
struct AddOnRestartTests {
    private func pod(_ name: String, on node: String, isReady: Bool = true) -> AddOnRestart.Pod {
        AddOnRestart.Pod(name: name, node: node, owner: "DaemonSet", isReady: isReady)
    }

    @Test("a pod from before the restart proves nothing, and neither does a new one that is not ready")
    func newPods() {
        let old = [pod("a", on: "worker1")]
        #expect(AddOnRestart.newReadyPods(old: old, now: old + [pod("b", on: "worker2", isReady: false)]).isEmpty)
        #expect(AddOnRestart.newReadyPods(old: old, now: old + [pod("b", on: "worker2")]).map(\.name) == ["b"])
    }

    @Test("every Ready node that had a pod needs a new one, and a node that is down needs none")
    func nodes() {
        let old = [pod("a", on: "worker1"), pod("b", on: "worker2"), pod("c", on: "down")]
        let now = [pod("d", on: "worker1"), old[1], old[2]]
        let ready = ["worker1", "worker2", "without-proxy"]
        #expect(AddOnRestart.nodesWithoutNewPod(old: old, now: now, among: ready) == ["worker2"])
    }
}

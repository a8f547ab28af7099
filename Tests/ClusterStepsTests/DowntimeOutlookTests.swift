import ClusterModel
import RunEngine
import Testing

@testable import ClusterSteps

@Suite("Which applications a plan names")
struct DowntimeOutlookTests {
    /// worker1 and worker2 are drained and rebooted in turn; only worker1 has more than one processor.
    private func reason(_ scene: ApplicationScene) -> DowntimeForecast.Reason? {
        let capacities = scene.nodes.map { node in
            let free = NodeResources(cpu: node == "worker1" ? "4" : "1", memory: "4Gi", pods: "110")
            return (node, NodeCapacities.Capacity(labels: ["name": node], free: free))
        }
        var outlook = DowntimeOutlook(
            scene.state,
            hosts: ApplicationScene.hosts("worker1", "worker2"),
            pods: scene.pods,
            capacities: Dictionary(uniqueKeysWithValues: capacities),
            volumes: [LocalVolumes.Volume(name: "pv", claim: "shop/data", nodes: ["worker1"])]
        )
        return outlook.applications(in: ["worker1", "worker2"].map { .init(drained: [$0], rebooted: [$0]) }).first?
            .reason
    }

    @Test(
        "a single replica is named with what keeps it down",
        arguments: [
            (PodPlacement(), DowntimeForecast.Reason.oneReplica), (PodPlacement(claims: "other data "), .volume),
            (PodPlacement(selector: "name=worker1,"), .selector),
            (PodPlacement(affinity: "name In worker1 master1;|"), .selector),
            (PodPlacement(affinity: "name In worker1;|name In master1;|", tolerations: ":NoSchedule "), .oneReplica),
            (PodPlacement(cpu: "600m 500m "), .noRoom), (PodPlacement(memory: "4097Mi "), .noRoom),
            (PodPlacement(cpu: "1 ", memory: "4Gi "), .oneReplica),
        ]
    )
    func single(placement: PodPlacement, expected: DowntimeForecast.Reason) {
        #expect(reason(ApplicationScene("ReplicaSet", "1", placement: placement)) == expected)
    }

    @Test("with two workers, the first drain brings both replicas together")
    func together() {
        let pair = ApplicationScene("ReplicaSet", "1 2")
        #expect(reason(pair) == .oneBatch)
        var (guarded, larger) = (pair, pair)
        guarded.minAvailable = 1
        larger.nodes.append("worker3")
        #expect(reason(guarded) == nil && reason(larger) == nil)
        #expect(reason(ApplicationScene("ReplicaSet", "1 2", placement: PodPlacement(isSpread: true))) == nil)
    }

    @Test("other owners")
    func owners() {
        #expect(
            reason(ApplicationScene("DaemonSet", "1")) == .reboot && reason(ApplicationScene("DaemonSet", "1 2")) == nil
        )
        #expect(reason(ApplicationScene("Pod", "2")) == .unmanaged)
        #expect(reason(ApplicationScene("Job", "1")) == nil && reason(ApplicationScene("ReplicaSet", "1x")) == nil)
    }
}

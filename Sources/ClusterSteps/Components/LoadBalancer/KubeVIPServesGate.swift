import ClusterModel
import RunEngine

/// `kubevip.serves`: where the masters have kube-vip, the API answers at its VIP.
///
/// After all API servers were down, a master has to win the lease again. The kubelets of the workers cannot report until then.
struct KubeVIPServesGate: Gate {
    static let kind = "kubevip.serves"
    static let summary = "If the masters have kube-vip, one of them has the VIP, and the API answers there"

    func facts(in cluster: Cluster) -> [FactRequest] {
        KubeVIPMasters.facts(on: StepTarget(host: nil, cluster: cluster))
    }

    func evaluate(_ facts: any FactReader) async throws -> GateVerdict { try await evaluate(facts, on: GateOccasion()) }

    func evaluate(_ facts: any FactReader, on occasion: GateOccasion) async throws -> GateVerdict {
        let masters = await KubeVIPMasters(
            facts,
            on: StepTarget(host: nil, cluster: facts.cluster, without: occasion.without)
        )
        // kube-vip also runs without the API, so a manifest without a process is left from an earlier load balancer.
        guard let address = masters.pods.first(where: \.pod.isRunning)?.pod.address else {
            let unseen = masters.unseen.map { Obstacle(unseen: $0.master.name, $0.why) }
            if masters.pods.isEmpty, masters.lacking.isEmpty, !unseen.isEmpty { return .closed(unseen.refusal()) }
            let remarks = masters.pods.map { "\($0.master.name) has \($0.pod.manifest), but kube-vip does not run" }
            return .open(detail: "no kube-vip carries the VIP", remarks: remarks)
        }
        if let obstacle = await masters.obstacleToServing(facts) { return .closed([obstacle].refusal()) }
        let untested = "each master has the VIP itself, as with BGP, so the route to it was not tested"
        let isLocal = masters.pods.allSatisfy(\.pod.hasAddress)
        return .open(detail: "the API answers at the VIP \(address)", remarks: isLocal ? [untested] : [])
    }
}

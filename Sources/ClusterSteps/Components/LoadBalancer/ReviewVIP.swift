import ClusterModel
import RunEngine

/// `loadBalancer.review`: reports what carries the API where the inventory has no load balancers to configure.
struct ReviewVIP: RepeatableStep {
    static let kind = "loadBalancer.review"
    static let summary = "Report what carries the VIP in a cluster without load balancers"
    static let stepClass = StepClass.read

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard facts.cluster.hosts(in: .loadBalancer).isEmpty else { return .noop("the inventory has load balancers") }
        let masters = await KubeVIPMasters(facts, on: target)
        if let holder = masters.pods.first?.pod.holder {
            return .noop("kube-vip carries the VIP\(holder.isEmpty ? "" : ", now on \(holder)")")
        }
        if let why = masters.unseen.first?.why {
            return .warning("whether kube-vip carries the VIP cannot be determined: \(why.event)", next: why.next)
        }
        return .warning(
            "the inventory has no load balancers, so there is nothing to configure",
            next: "list hosts, or masters, under loadBalancers"
        )
    }

    func perform(_ context: StepContext) async throws -> StepNote { StepNote() }
}

import ClusterModel
import RunEngine

/// `loadBalancer.review`: reports what carries the API where the inventory has no load balancers to configure.
struct ReviewVIP: RepeatableStep {
    static let kind = "loadBalancer.review"
    static let summary = "Report what carries the VIP in a cluster without load balancers"
    static let stepClass = StepClass.read

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard facts.cluster.hosts(in: .loadBalancer).isEmpty else { return .noop("the inventory has load balancers") }
        let look = await KubeVIP.lease(on: target.otherMasters.first, facts)
        if case .couldNotLook(let why) = look {
            return .warning(
                "whether kube-vip carries the VIP cannot be determined: \(why.event)",
                next: why.next
            )
        }
        guard let lease = try look.get() else {
            return .warning(
                "the inventory has no load balancers, so there is nothing to configure",
                next: "list hosts, or masters, under loadBalancers"
            )
        }
        return .warning(
            "kube-vip carries the VIP\(lease.holder.isEmpty ? "" : ", now on \(lease.holder)"); its manifest is not managed"
        )
    }

    func perform(_ context: StepContext) async throws -> StepNote { StepNote() }
}

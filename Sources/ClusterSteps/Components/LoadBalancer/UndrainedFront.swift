import ClusterModel
import RunEngine

/// A front that Rollbook does not drain itself; the master's API server is still proven before a hook puts it back.
enum UndrainedFront: APIFront, Equatable {
    /// A load balancer outside of the inventory, and the name of the hook that drains it.
    case hook(String)
    /// As with BGP.
    case kubeVIPWithoutLease
    /// No load balancer, or one that nothing drains.
    case nothing

    func decideLeaving(_ terms: DrainTerms, _ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let isBehindNothing = self == .nothing && target.cluster.front == nil
        return isBehindNothing ? decision : await terms.checking(decision, facts, on: target)
    }

    private var decision: Decision {
        switch self {
        case .hook(let name):
            return .noop("hook \(name) takes it out of its load balancer")
        case .kubeVIPWithoutLease:
            return .warning(
                "kube-vip announces the VIP without a lease, so clients of this API server cannot be sent elsewhere"
            )
        case .nothing:
            return .warning(
                "the inventory has no load balancer: if its API server stops, its clients lose their connections"
            )
        }
    }

    func leave(_ terms: DrainTerms, _ context: StepContext) async throws -> DrainRecord {
        // The plan has seen something to drain. A kube-vip that cannot be read now may still have the VIP.
        _ = try await KubeVIPMasters(context.facts, on: context.target).pod(on: context.target.name)
        return DrainRecord(served: try await context.served(besides: context.target.requiredHost))
    }

    func hasLeft(_ terms: DrainTerms, _ context: StepContext) async throws -> Probe<DrainRecord> {
        .notDone(detail: "it is safe to repeat")
    }

    func readmit(after record: DrainRecord?, _ terms: ReturnTerms, _ context: StepContext) async throws -> ReturnRecord
    {
        ReturnRecord()
    }
}

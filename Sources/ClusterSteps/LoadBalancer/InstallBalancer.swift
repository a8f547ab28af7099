import ClusterModel
import RunEngine

/// `loadBalancer.install`: installs what a load balancer lacks; one that has nginx keeps it.
struct InstallBalancer: RepeatableStep {
    static let kind = "loadBalancer.install"
    static let summary = "Install HAProxy and keepalived where a load balancer has nothing that does their work"
    static let stepClass = StepClass.guarded

    func facts(on target: StepTarget) -> [FactRequest] {
        [FactRequest(LoadBalancerState(target.cluster.paths), on: target.name)]
    }

    private func needed(_ state: LoadBalancerState.Value, _ target: StepTarget) throws -> [LoadBalancerState.Program] {
        try ([state.proxy] + (target.cluster.vip == nil ? [] : [.keepalived])).filter {
            state.substitute(for: $0, on: try target.requiredHost) == nil
        }
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let state = try await facts.balancer(on: target.name)
        let missing = try needed(state, target).filter { state[$0]?.isInstalled != true }.map(\.rawValue)
        return missing.isEmpty ? .noop("nothing is missing") : .change([PlannedChange("install \(missing.listed)")])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let programs = try needed(await context.facts.balancer(on: context.target.name), context.target).map(\.rawValue)
        try await context.guarded(
            RemoteCommand(Script.installPrograms, programs + ["curl"]),
            deadline: PackageManager.patience
        )
        return StepNote()
    }
}

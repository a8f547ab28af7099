import ClusterModel
import RunEngine

/// `kubernetes.wait-workloads`: waits until what this run evicted runs again elsewhere.
///
/// On a node, the step waits for the pods of that node's drain; on the admin machine, for those of all drains. Each workload needs as many
/// ready replicas as before, or fewer if it has been scaled down.
struct WaitForWorkloads: Step {
    static let kind = "kubernetes.wait-workloads"
    static let summary = "Wait until the evicted pods run again elsewhere"
    static let stepClass = StepClass.read

    @Parameter("how long to wait") var timeout = Duration.minutes(10)

    struct Output: Codable, Sendable {
        /// How many workloads were looked at.
        let workloads: Int
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        .unknown(until: DrainNode.kind)
    }

    func perform(_ context: StepContext) async throws -> Output {
        let drains = try context.results(of: CordonNode.kind, DrainNode.kind)
        let evicted = try EvictedWorkloads(
            drains.filter { context.target.host == nil || $0.host == context.target.name }
        )
        guard evicted.count > 0 else { return Output(workloads: 0) }
        try await context.wait(
            within: timeout,
            every: .seconds(5),
            failure: "some evicted pods are not running again",
            next: "kubectl get pods -A --field-selector status.phase!=Running",
            then: .resume()
        ) {
            let lacking = try await lacking(of: evicted, context)
            return lacking.isEmpty ? nil : WorkloadsGate.list(lacking)
        }
        return Output(workloads: evicted.count)
    }

    /// The workloads that are short of pods, or why that cannot be seen.
    private func lacking(of evicted: EvictedWorkloads, _ context: StepContext) async throws -> [String] {
        do {
            let facts = context.freshFacts()
            let api = try await KubernetesAPI.chosen(facts, avoiding: context.target.name)
            let now = try await facts.read(ClusterWorkloads(api, in: evicted.namespaces), on: api.master.name)
            return evicted.lacking(now.workloads)
                .map { "\($0.entry.workload) (\($0.entry.ready) of \($0.needed) ready)" }
        } catch let failure as FactFailure {
            return [failure.message.event]
        } catch let message as OperatorMessage {
            return [message.event]
        }
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> { .notDone(detail: "it only waits") }
}

import ClusterModel
import RunEngine

/// `kubernetes.wait-workloads`: waits until what this run evicted runs again elsewhere.
///
/// On a node of what its own drain evicted, on the controller of all drains. As many ready replicas as before are wanted, or fewer
/// where fewer are wanted by now.
struct WaitForWorkloads: Step {
    static let kind = "kubernetes.wait-workloads"
    static let summary = "Wait until what was evicted runs again elsewhere"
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
        let end = context.time.uptime + timeout
        while true {
            let lacking: [String]
            do {
                let facts = context.freshFacts()
                let api = try await KubernetesAPI.chosen(facts, avoiding: context.target.name)
                lacking = evicted.lacking(try await facts.read(ClusterWorkloads(api), on: api.master.name).workloads)
                    .map { "\($0.entry.workload) (\($0.entry.ready) of \($0.needed) ready)" }
            } catch let failure as FactFailure { lacking = [failure.message.event] } catch let message
                as OperatorMessage
            {
                lacking = [message.event]
            }
            if lacking.isEmpty { return Output(workloads: evicted.count) }
            context.progress("waiting for \(lacking[0])\(lacking.count > 1 ? " and \(lacking.count - 1) more" : "")")
            guard context.time.uptime < end else {
                throw OperatorMessage(
                    .deadline,
                    "after \(timeout.brief) not all that was evicted runs again: "
                        + lacking.prefix(10).joined(separator: ", "),
                    next: "rollbook resume \(context.run)"
                )
            }
            try await context.time.sleep(for: .seconds(5))
        }
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> { .notDone(detail: "it only waits") }
}

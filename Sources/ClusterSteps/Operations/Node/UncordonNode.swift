import ClusterModel
import RunEngine

/// `node.uncordon`: pods may be scheduled to the node again, if it was a run of ours that forbade it.
///
/// Whose cordon it is, its annotation tells: this run's, or one of an earlier run that did not come so far. An operator's stays.
struct UncordonNode: Step {
    static let kind = "node.uncordon"
    static let summary = "Uncordon a node, unless an operator cordoned it"
    static let stepClass = StepClass.idempotent
    var traits: StepTraits { StepTraits(Self.stepClass, purpose: .restoration) }

    struct Output: Codable, Sendable {
        let uncordoned: Bool
        /// Somebody else's cordon, which stays.
        let kept: Bool
    }

    func facts(on target: StepTarget) -> [FactRequest] { NodeFacts.requests(target) }

    /// A node that is not ours to uncordon now may be when its turn comes, for this run drains it before.
    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let (_, node) = try await NodeFacts.node(facts, target, orItself: true)
        if node.isCordoned, let run = node.cordonedBy {
            return .change([
                PlannedChange(
                    "pods may come to \(node.name) again; run \(run) had cordoned it",
                    commands: ["kubectl uncordon \(node.name)"]
                )
            ])
        }
        return .unknown(until: DrainNode.kind)
    }

    func perform(_ context: StepContext) async throws -> Output {
        let (api, node) = try await NodeFacts.node(context.freshFacts(), context.target, orItself: true)
        let done = try await NodeCordon.uncordon(node.name, onlyOwn: false, in: context, api)
        if done == .kept { context.progress("an operator's cordon stays") }
        return Output(uncordoned: done == .uncordoned, kept: done == .kept)
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        let (_, node) = try await NodeFacts.node(context.freshFacts(), context.target, orItself: true)
        if node.isCordoned, node.cordonedBy != nil { return .notDone(detail: "it is still cordoned") }
        return .done(
            output: Output(uncordoned: !node.isCordoned, kept: node.isCordoned),
            detail: node.isCordoned ? "an operator's cordon stays" : "it is schedulable"
        )
    }
}

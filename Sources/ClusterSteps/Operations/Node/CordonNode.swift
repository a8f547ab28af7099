import ClusterModel
import RunEngine

/// `node.cordon`: no new pods are scheduled to the node.
struct CordonNode: Step {
    static let kind = "node.cordon"
    static let summary = "Cordon a node, and note which run did it"
    static let stepClass = StepClass.idempotent
    static let reversal = Reversal.undoable
    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, purpose: .preparation) }

    struct Output: Codable, Sendable {
        /// True if this run cordoned the node; false if it was already cordoned.
        let cordoned: Bool
        /// The workloads of the node's pods, as they were before the eviction; nil in journals of earlier releases.
        let workloads: [WorkloadEntry]?
    }

    func facts(on target: StepTarget) -> [FactRequest] { NodeFacts.requests(target) }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let (_, node) = try await NodeFacts.node(facts, target)
        if node.isCordoned {
            return .noop(
                node.cordonedBy.map { "already cordoned by run \($0)" } ?? "already cordoned by an operator"
            )
        }
        return .change([PlannedChange("no new pods on \(node.name)", commands: ["kubectl cordon \(node.name)"])])
    }

    func perform(_ context: StepContext) async throws -> Output {
        let facts = context.freshFacts()
        let (api, node) = try await NodeFacts.node(facts, context.target)
        let workloads = try await EvictedWorkloads.now(on: node.name, facts, api)
        switch try await NodeCordon.cordon(node.name, in: context, api) {
        case .cordoned: return Output(cordoned: true, workloads: workloads)
        case .wasCordoned(let run): return Output(cordoned: run == context.run.text, workloads: workloads)
        }
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        let facts = context.freshFacts()
        let (api, node) = try await NodeFacts.node(facts, context.target)
        guard node.isCordoned else { return .notDone(detail: "the node is not cordoned") }
        let workloads = try await EvictedWorkloads.now(on: node.name, facts, api)
        return .done(
            output: Output(cordoned: node.cordonedBy == context.run.text, workloads: workloads),
            detail: "the node is cordoned"
        )
    }

    func undo(_ output: Output, _ context: StepContext) async throws {
        guard output.cordoned else { return }
        try await NodeCordon.rollBack(context)
    }
}

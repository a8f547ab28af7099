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
        /// By this run; else it was before.
        let cordoned: Bool
        /// What makes its pods again, as it was before they had to leave; nil in what earlier programs wrote.
        let workloads: [WorkloadEntry]?
    }

    func facts(on target: StepTarget) -> [FactRequest] { NodeFacts.requests(target) }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let (_, node) = try await NodeFacts.node(facts, target)
        if node.isCordoned {
            return .noop(
                node.cordonedBy.map { "it is cordoned, by run \($0)" } ?? "it was cordoned by an operator"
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
        guard node.isCordoned else { return .notDone(detail: "it is not cordoned") }
        let workloads = try await EvictedWorkloads.now(on: node.name, facts, api)
        return .done(
            output: Output(cordoned: node.cordonedBy == context.run.text, workloads: workloads),
            detail: "it is cordoned"
        )
    }

    func undo(_ output: Output, _ context: StepContext) async throws {
        guard output.cordoned else { return }
        try await NodeCordon.takeBack(context)
    }
}

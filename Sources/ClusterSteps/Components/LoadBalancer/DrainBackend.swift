import ClusterModel
import RunEngine

/// `loadBalancer.drain-backend`: sends a master's API clients elsewhere before its API server stops, in the way of its `APIFront`.
struct DrainBackend: ConsequentialStep {
    static let kind = "loadBalancer.drain-backend"
    static let summary = "Send a master's API clients elsewhere, on every load balancer"
    static let stepClass = StepClass.idempotent
    var notice: String? { "API clients reconnect when their master leaves the load balancers" }
    static let reversal = Reversal.undoable

    var traits: StepTraits {
        StepTraits(Self.stepClass, Self.reversal, isDisruptive: true, purpose: .preparation)
    }

    @Parameter("API servers that must stay in service (2, or 1 of 2)") var others: Int?
    @Parameter("how long requests have to finish before sessions are closed") var settle = Duration.seconds(5)
    @Parameter("false: a load balancer without a control socket is skipped, with a warning") var required = true

    private func terms(in cluster: Cluster) -> DrainTerms {
        let needed = others ?? max(1, min(2, cluster.hosts(in: .master).count - 1))
        return DrainTerms(needed: max(0, needed), settle: settle, isRequired: required)
    }

    func facts(on target: StepTarget) -> [FactRequest] { target.factsOfFront }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        if let reason = target.reasonForNoFront { return reason }
        return try await target.front(facts).decideLeaving(terms(in: target.cluster), facts, on: target)
    }

    func perform(_ context: StepContext) async throws -> DrainRecord {
        try await context.target.front(context.facts).leave(terms(in: context.cluster), context)
    }

    func probe(_ context: StepContext) async throws -> Probe<DrainRecord> {
        try await context.target.front(context.facts).hasLeft(terms(in: context.cluster), context)
    }

    func undo(_ output: DrainRecord, _ context: StepContext) async throws {
        try await context.target.front(context.facts).undoLeaving(output, context)
    }
}

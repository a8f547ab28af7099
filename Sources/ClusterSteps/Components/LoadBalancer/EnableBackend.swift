import ClusterModel
import RunEngine

/// `loadBalancer.enable-backend`: lets a master's API server have clients again, in the way of its `APIFront`.
///
/// The step first verifies that the API server serves what the others served at the drain (`APIServerReadiness`, and a write). Only
/// when the step has ended may a hook put the master back, and the next master be drained.
struct EnableBackend: Step {
    static let kind = "loadBalancer.enable-backend"
    static let summary = "Let a master's API server have clients again, on every load balancer"
    static let stepClass = StepClass.idempotent
    var traits: StepTraits {
        StepTraits(Self.stepClass, purpose: leftBehind ? nil : .restoration)
    }

    var subjects: [StepSubject] { [.thing("what a run left of it on load balancers")] }

    @Parameter("how long to wait for the API server, and then for its health checks") var timeout = Duration.minutes(3)
    @Parameter("only where an earlier run left it out of service, and nothing else") var leftBehind = false
    @Parameter("false: a load balancer without a control socket is skipped, with a warning") var required = true

    private var terms: ReturnTerms {
        ReturnTerms(timeout: timeout, isOnlyForLeftovers: leftBehind, isRequired: required)
    }

    func facts(on target: StepTarget) -> [FactRequest] { target.factsOfFront }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        if let reason = target.reasonForNoFront { return reason }
        return try await target.front(facts).decideReturn(terms, facts, on: target)
    }

    func perform(_ context: StepContext) async throws -> ReturnRecord {
        let master = try context.target.requiredHost
        let drained = try context.results(of: DrainBackend.kind).last { $0.host == master.name && $0.output != .null }
        let record = try drained?.output.decode(DrainRecord.self)
        var served = record?.served
        if served == nil { served = try await context.served(besides: master) }
        try await context.proveAPIServer(of: master, by: served ?? .unknown, within: timeout)
        return try await context.target.front(context.facts).readmit(after: record, terms, context)
    }

    func probe(_ context: StepContext) async throws -> Probe<ReturnRecord> {
        try await context.target.front(context.facts).hasReturned(terms, context)
    }
}

import ClusterModel
import RunEngine

/// `loadBalancer.offer-vip`: starts keepalived again where a run stopped it, and waits until the load balancer serves.
struct OfferVIP: RepeatableStep {
    static let kind = "loadBalancer.offer-vip"
    static let summary = "Let a load balancer hold the VIP again"
    static let stepClass = StepClass.idempotent
    var traits: StepTraits { StepTraits(Self.stepClass, purpose: leftBehind ? nil : .restoration) }
    var subjects: [StepSubject] { leftBehind ? [ReleaseVIP.subject] : [] }

    @Parameter("only where an earlier run left keepalived stopped, and nothing else") var leftBehind = false

    private static let note = FileTexts([ReleaseVIP.note], isReliedOn: false)

    func facts(on target: StepTarget) -> [FactRequest] { leftBehind ? [FactRequest(Self.note, on: target.name)] : [] }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard target.host?.has(.loadBalancer) == true else { return .noop("this host is not a load balancer") }
        guard leftBehind else { return .unknown(until: ReleaseVIP.kind) }
        guard try await facts.read(Self.note, on: target.name)[ReleaseVIP.note] != nil else {
            return .noop("no run left keepalived stopped")
        }
        let state = try await UnboundFacts(facts).balancer(on: target.name)
        guard try state.proxyUnit?.state.isActive == true || !state.otherBalancers(on: target.requiredHost).isEmpty
        else {
            return .warning(
                "an earlier run stopped keepalived; it stays stopped, because \(state.proxy.rawValue) does not run",
                next: "systemctl start \(state.proxy.rawValue) keepalived"
            )
        }
        return .change([PlannedChange("start keepalived, which an earlier run stopped")])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let releases = try context.results(of: ReleaseVIP.kind)
        let wasReleased = releases.contains { $0.host == context.target.name && !$0.wasSkipped }
        guard leftBehind || wasReleased else { return StepNote() }
        try await context.output(of: ReleaseVIP.keepalived("start"))
        try await context.wait(within: .minutes(2), failure: "it does not serve", next: Diagnosis.loadBalancers) {
            await context.freshFacts().servingProblem(of: try context.target.requiredHost)
        }
        return StepNote()
    }
}

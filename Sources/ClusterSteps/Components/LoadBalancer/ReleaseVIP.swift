import ClusterModel
import RunEngine

/// `loadBalancer.release-vip`: stops keepalived, which tells the standby to take over at once.
struct ReleaseVIP: RepeatableStep, ConsequentialStep {
    static let kind = "loadBalancer.release-vip"
    static let summary = "Hand the VIP to another load balancer, by stopping keepalived"
    static let stepClass = StepClass.idempotent
    var notice: String? { "connections through the VIP are reset when it moves" }
    static let reversal = Reversal.undoable
    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, isDisruptive: true, purpose: .preparation) }
    var subjects: [StepSubject] { [Self.subject] }

    static let subject = StepSubject.thing("whether keepalived runs")
    /// Marks that a run, not an operator, stopped keepalived; a reboot starts keepalived and removes this file.
    static let note = "/run/rollbook-vip-released"

    static func keepalived(_ verb: String) -> RemoteCommand { RemoteCommand(Script.switchKeepalived, [verb, note]) }

    func reasonToBeLast(_ facts: any FactReader, on target: StepTarget) async -> String? {
        await facts.reasonOfVIP(on: target.name)
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard target.host?.has(.loadBalancer) == true else { return .noop("this host is not a load balancer") }
        guard facts.cluster.hosts(in: .loadBalancer).count > 1,
            try await facts.balancer(on: target.name)[.keepalived]?.state.isActive == true
        else {
            return .warning("it has no VIP to hand over: its clients lose access while it restarts")
        }
        guard await hasStandby(facts, target) else { return .blockedUntil(kind: OfferVIP.kind, Self.noStandby) }
        return .change([
            PlannedChange("stop keepalived; if it holds the VIP, connections are reset and new ones wait about 1 s")
        ])
    }

    private static let noStandby = OperatorMessage.refusal(
        "no other load balancer serves",
        next: Diagnosis.loadBalancers
    )

    private func hasStandby(_ facts: any FactReader, _ target: StepTarget) async -> Bool {
        for other in Balancers.hosts(target) where other.name != target.name {
            if await UnboundFacts(facts).servingProblem(of: other) == nil { return true }
        }
        return false
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        guard await hasStandby(context.facts, context.target) else { throw Self.noStandby }
        try await context.output(of: Self.keepalived("stop"))
        do {
            try await context.wait(
                within: .seconds(6),
                failure: "no other load balancer has taken the VIP",
                next: Diagnosis.vip
            ) {
                let vip = await VIPHolders(context.freshFacts())
                let hasMoved = vip.holders.count == 1 && vip.holders != [context.target.name]
                return hasMoved ? nil : "it is on \(vip.text)"
            }
        } catch {
            try await undo(StepNote(), context)
            throw error
        }
        return StepNote()
    }

    func undo(_ output: StepNote, _ context: StepContext) async throws {
        try await context.output(of: Self.keepalived("start"))
    }
}

import ClusterModel
import RunEngine

/// `loadBalancer.release-vip`: stops keepalived, which tells the standby to take over at once.
struct ReleaseVIP: RepeatableStep {
    static let kind = "loadBalancer.release-vip"
    static let summary = "Hand the VIP to another load balancer, by stopping keepalived"
    static let stepClass = StepClass.idempotent
    static let reversal = Reversal.undoable
    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, purpose: .preparation) }

    func reasonToBeLast(_ facts: any FactReader, on target: StepTarget) async -> String? {
        await facts.reasonOfVIP(on: target.name)
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard target.host?.has(.loadBalancer) == true else { return .noop("it is not a load balancer") }
        guard facts.cluster.hosts(in: .loadBalancer).count > 1,
            try await facts.balancer(on: target.name)[.keepalived]?.state.isActive == true
        else {
            return .warning("it has no VIP to hand over: its clients are cut off while it restarts")
        }
        try await requireStandby(facts, target)
        return .change([
            PlannedChange("stop keepalived; if it holds the VIP, connections are reset and new ones wait about 1 s")
        ])
    }

    private func requireStandby(_ facts: any FactReader, _ target: StepTarget) async throws {
        for other in Balancers.hosts(target) where other.name != target.name {
            if await HostObservation(of: other, UnboundFacts(facts)).servingProblems(in: facts.cluster).isEmpty {
                return
            }
        }
        throw OperatorMessage.refusal("no other load balancer serves", next: "rollbook health")
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        try await requireStandby(context.facts, context.target)
        try await context.output(of: RemoteCommand(Script.switchKeepalived, ["stop"]))
        do {
            try await context.wait(within: .seconds(6)) {
                let vip = await VIPHolders(context.freshFacts())
                let hasMoved = vip.holders.count == 1 && vip.holders != [context.target.name]
                return hasMoved ? nil : "no other load balancer has taken the VIP: it is on \(vip.text)"
            }
        } catch {
            try await undo(StepNote(), context)
            throw error
        }
        return StepNote()
    }

    func undo(_ output: StepNote, _ context: StepContext) async throws {
        try await context.output(of: RemoteCommand(Script.switchKeepalived, ["start"]))
    }
}

/// `loadBalancer.offer-vip`: starts keepalived again where this run stopped it, and waits until the load balancer serves.
struct OfferVIP: RepeatableStep {
    static let kind = "loadBalancer.offer-vip"
    static let summary = "Let a load balancer hold the VIP again"
    static let stepClass = StepClass.idempotent
    var traits: StepTraits { StepTraits(Self.stepClass, purpose: .restoration) }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        target.host?.has(.loadBalancer) == true ? .unknown(until: ReleaseVIP.kind) : .noop("it is not a load balancer")
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        guard
            try context.results(of: ReleaseVIP.kind).contains(where: {
                $0.host == context.target.name && !$0.wasSkipped
            })
        else { return StepNote() }
        try await context.output(of: RemoteCommand(Script.switchKeepalived, ["start"]))
        try await context.wait(within: .minutes(2)) {
            await HostObservation(of: try context.target.requiredHost, context.freshFacts()).servingProblems(
                in: context.cluster
            ).first
        }
        return StepNote()
    }
}

import ClusterModel
import RunEngine

/// `loadBalancer.enable-backend`: lets a master's API server have clients again, on every load balancer.
///
/// The step acts only where a run drained the master, and only after verifying that its API server serves what the others served
/// at the drain (`APIServerReadiness`, and a write). It is done when each load balancer reports the server `UP` and past its slow
/// start. Only then may the next master be drained.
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

    struct Output: Codable, Sendable {
        /// Where it was put back, as `BALANCER: BACKEND/SERVER`.
        let enabled: [String]
        /// Where an operator has it out of service.
        let left: [String]
    }

    func facts(on target: StepTarget) -> [FactRequest] { Balancers.facts(on: target) }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        if case .seen(.some) = await KubeVIP.lease(on: target.host, facts) {
            return .noop("kube-vip's lease stays where it is")
        }
        if let idle = Balancers.idle(target, isLeaving: false) { return idle }
        let found = try await Balancers(facts, for: target, areNeeded: required)
        if let remark = found.remark { return remark }
        guard found.members.contains(where: { $0.own.contains { !$0.isAway || $0.heldBy != nil } }) else {
            return .noop("an operator took it out of service; left unchanged")
        }
        guard found.members.contains(where: { $0.own.contains { $0.heldBy != nil } }) else {
            return leftBehind
                ? .noop("no run left it out of service") : .unknown(until: "it was taken out of service")
        }
        let paths = found.members.flatMap { member in
            member.own.filter { $0.heldBy != nil }.map {
                "\(member.host.name): set server \($0.path) state ready"
            }
        }
        return .change([
            PlannedChange(
                "verify that the API server of \(target.name) serves, enable it where a run drained it, and wait until its checks pass",
                commands: paths
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> Output {
        let drained = try context.results(of: DrainBackend.kind).last {
            $0.host == context.target.name && $0.output != .null
        }
        let record = try drained?.output.decode(DrainBackend.Output.self)
        try await prove(context, by: record?.served, within: timeout)
        let told = !required ? Set((record?.servers ?? []).map(\.balancer)) : nil
        let enabled = try await BalancerRelease.release(.api, heldBy: nil, on: told, context)
        return try await context.wait(within: timeout, every: .seconds(2), failure: "it is not in full service") {
            let now = try await look(context)
            let late = now.members.flatMap { member in
                member.own.filter { !$0.isAway && !$0.isInFullService }.map { (member.host.name, $0) }
            }
            guard let (balancer, server) = late.first else {
                let left = now.members.flatMap { member in
                    member.own.filter(\.isAway).map { "\(member.host.name): \($0.path)" }
                }
                return .done(Output(enabled: enabled, left: left))
            }
            return .notYet(
                "\(balancer) has \(server.path) as \(server.displayName)"
                    + (server.operation == 1 ? ", in slow start" : ""),
                next: "\(Diagnosis.journal(of: "haproxy", on: balancer)) shows why its check fails"
            )
        }
    }

    private func look(_ context: StepContext) async throws -> Balancers {
        try await Balancers(context.freshFacts(), for: context.target, areNeeded: required)
    }

    /// Compares with what the cluster served before this run drained the master; if that is unknown, with what it serves now.
    private func prove(_ context: StepContext, by known: ServedCluster?, within limit: Duration) async throws {
        guard let master = context.target.host else { throw StepFault("it is on a master") }
        var served = known
        if served == nil { served = try await context.served(besides: master) }
        try await context.proveAPIServer(of: master, by: served ?? .unknown, within: limit)
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        let now = try await look(context)
        let own = now.members.flatMap(\.own)
        guard own.allSatisfy({ $0.heldBy == nil && ($0.isAway || $0.isInFullService) }) else {
            return .notDone(detail: "it is not back in service on every load balancer")
        }
        let left = own.filter(\.isAway).map(\.path)
        return .done(
            output: Output(enabled: [], left: left),
            detail: "it is in service wherever no operator took it out"
        )
    }
}

import ClusterModel
import RunEngine

/// The parameters of `loadBalancer.drain-backend`.
struct DrainTerms {
    /// How many other API servers must stay in service.
    let needed: Int
    let settle: Duration
    let isRequired: Bool

    /// The decision, unless too few other API servers are ready.
    ///
    /// That is only a warning where the drain is not required, because an earlier turn of the same run may repair them.
    func checking(_ decision: Decision, _ facts: any FactReader, on target: StepTarget) async -> Decision {
        guard let shortage = await shortage(facts, on: target) else { return decision }
        guard !isRequired else { return .blocked(shortage) }
        switch decision {
        case .change(let changes): return .change(changes + [PlannedChange("warning: as of now, \(shortage.event)")])
        case .noop(let text), .warning(let text, _):
            return .warning("\(text); as of now, \(shortage.event)", next: shortage.next)
        case .unknown, .blocked, .blockedUntil: return decision
        }
    }

    /// Why too few other API servers are ready, by their own answers; for a front that cannot be asked about them.
    func shortage(_ facts: any FactReader, on target: StepTarget) async -> OperatorMessage? {
        // A master that does not serve takes nothing away, and the run may be its repair.
        guard let host = target.host,
            case .seen(let own) = await facts.look(at: APIServerReadiness(of: host, in: target.cluster), on: host.name),
            own.isReady
        else { return nil }
        var obstacles: [Obstacle] = []
        for master in target.otherMasters {
            switch await facts.look(at: APIServerReadiness(of: master, in: target.cluster), on: master.name) {
            case .seen(let answer): obstacles += answer.problem.map { [.ofAPIServer(on: master.name, $0)] } ?? []
            case .couldNotLook(let why): obstacles.append(Obstacle(unseen: master.name, why))
            }
        }
        // The operator knows about a master that was left out.
        let needed = min(needed, target.otherMasters.count)
        let ready = target.otherMasters.count - obstacles.count
        guard ready < needed else { return nil }
        return .refusal(
            "\(counted(ready, "other API server")) would be left in service, \(needed) \(needed == 1 ? "is" : "are") needed: "
                + obstacles.map(\.text).joined(separator: "; "),
            next: obstacles.first?.next
        )
    }
}

/// The parameters of `loadBalancer.enable-backend`.
struct ReturnTerms {
    let timeout: Duration
    let isOnlyForLeftovers: Bool
    let isRequired: Bool

    /// Where no run has left the master drained: it returns only after this run has had work on it.
    var decisionWithoutDrainedServers: Decision {
        isOnlyForLeftovers ? .noop("no run left it out of service") : .unknown(until: "it was taken out of service")
    }
}

/// The output of `loadBalancer.drain-backend`.
struct DrainRecord: Codable, Sendable {
    var servers: [BalancerRecord] = []
    var sessionsCut = 0
    /// What the cluster's other API servers served before; nil if unknown.
    var served: ServedCluster?
    /// Whether the master's kube-vip ran before, and so has to run again; nil without kube-vip.
    var ranKubeVIP: Bool?
}

/// The output of `loadBalancer.enable-backend`.
struct ReturnRecord: Codable, Sendable {
    /// Where it was put back, as `BALANCER: BACKEND/SERVER`.
    var enabled: [String] = []
    /// Where an operator has it out of service.
    var left: [String] = []
}

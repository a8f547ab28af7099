package import ClusterModel

/// How much of the cluster a plan takes out of service at the same time: arithmetic on the plan alone.
///
/// Only steps marked `takesHostAway` count. Hosts that were left out, or that did not answer when the plan was made, count as away already,
/// and cannot be lost again.
package struct BlastRadius: Sendable, Hashable {
    /// The most hosts that the plan takes out at once, by their main role; roles without any are absent.
    package let atOnce: [Role: Int]
    /// Whether the plan stops the whole cluster on purpose.
    package let isOutage: Bool
    /// Why the plan must not be executed; nil if it keeps quorum and at least one load balancer.
    package let risk: OperatorMessage?

    package init(of plan: Plan) {
        let gone = Set(plan.without ?? []).union(plan.hosts.filter { $0.unreachable != nil }.map(\.name))
        var atOnce: [Role: Int] = [:]
        // A master that is also a load balancer is one host out, and one less of both.
        var lost: [Role: Int] = [:]
        for (index, stage) in plan.stages.enumerated() {
            let away = Set(plan.steps.lazy.filter { $0.stage == index && $0.takesHostAway == true }.map(\.host))
            guard !away.isEmpty else { continue }
            for batch in stage.batches {
                let hosts = batch.filter(away.contains).compactMap { plan.cluster.host(named: $0) }
                func note(_ roles: [Role], in most: inout [Role: Int]) {
                    for (role, count) in roles.reduce(into: [Role: Int](), { $0[$1, default: 0] += 1 }) {
                        let together = stage.parallel > 0 ? min(stage.parallel, count) : count
                        most[role] = max(most[role] ?? 0, together)
                    }
                }
                note(hosts.map(\.role), in: &atOnce)
                note(hosts.filter { !gone.contains($0.name) }.flatMap(\.roles), in: &lost)
            }
        }
        self.atOnce = atOnce
        isOutage = plan.steps.contains { $0.outage == true }
        risk = isOutage ? nil : Self.risk(in: plan, lost, gone: gone)
    }

    /// One line for people: `at most 1 master and 1 load balancer out at a time`.
    package var text: String {
        let parts = Role.allCases.compactMap { role in
            atOnce[role].map { "\($0) \(role.displayName)\($0 == 1 ? "" : "s")" }
        }
        if isOutage { return "the control plane is stopped everywhere until the plan ends" }
        guard let last = parts.last else { return "no host is taken out of service" }
        let list = parts.count == 1 ? last : parts.dropLast().joined(separator: ", ") + " and " + last
        return "at most \(list) out at a time"
    }

    private static func risk(in plan: Plan, _ lost: [Role: Int], gone: Set<HostName>) -> OperatorMessage? {
        for role in [Role.master, .etcd, .loadBalancer] {
            guard let together = lost[role] else { continue }
            let all = plan.cluster.hosts(in: role)
            let away = all.filter { gone.contains($0.name) }.map(\.name.text)
            let isVoter = role == .etcd || role == .master
            let left = all.count - away.count - together
            // A cluster with one master, or one load balancer, cannot be changed without an interruption, so that is allowed.
            guard all.count > 1, isVoter ? !Quorum.holds(healthy: left, of: all.count) : left < 1 else { continue }
            let what =
                isVoter
                ? "\(left) of \(all.count) \(role.displayName)s would be left, \(Quorum.needed(voters: all.count)) are needed"
                : "none of \(all.count) \(role.displayName)s would be left"
            let cause =
                away.isEmpty ? "" : " (\(away.joined(separator: ", ")) \(away.count == 1 ? "is" : "are") away already)"
            return OperatorMessage(
                .refused,
                "the plan takes \(together) \(role.displayName)\(together == 1 ? "" : "s") out at a time: \(what)\(cause)",
                state: "Nothing was changed",
                next: away.isEmpty ? "use serial: 1 in the runbook" : "bring \(away.joined(separator: ", ")) back first"
            )
        }
        return nil
    }
}

extension Role {
    /// As people say it: `load balancer`.
    package var displayName: String {
        switch self {
        case .master: "master"
        case .worker: "worker"
        case .loadBalancer: "load balancer"
        case .etcd: "etcd host"
        }
    }
}

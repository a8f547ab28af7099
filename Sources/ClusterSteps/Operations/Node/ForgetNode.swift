import ClusterModel
import RunEngine

/// `node.forget`: removes a host from etcd and the API, through the other masters.
struct ForgetNode: RepeatableStep {
    static let kind = "node.forget"
    static let summary = "Remove a host's etcd member and its Node"
    static let stepClass = StepClass.idempotent
    static let reversal = Reversal.irreversible(reason: "a removed host has to join again")

    @Parameter("the host's name; it need not be in the inventory") var host: String
    @Parameter("true: earlier steps drain the host, so it may still be running") var drained = false
    @Parameter("true: continue even if the host has the only copy of a volume in use") var abandonVolumes = false

    /// Read so that the plan notices an etcd member on a host for which the inventory lists none.
    func facts(on target: StepTarget) -> [FactRequest] {
        target.present(target.cluster.etcdHosts).map {
            FactRequest(EtcdStatus(pki: target.cluster.paths.pki), on: $0.name)
        }
    }

    /// Refuses a removal that would break the cluster or strand data, and returns warnings about what the operator has accepted.
    private func acceptedRisks(
        _ found: Membership,
        _ facts: any FactReader,
        _ target: StepTarget
    ) async throws -> [String] {
        guard drained, let known = facts.cluster.host(called: host) else { return [] }
        let departure = Departure(host: known, membership: found, facts: UnboundFacts(facts))
        let claims = try await departure.strandedClaims()
        let loss =
            claims.isEmpty ? nil : "the cluster loses the volumes of \(Self.list(claims)); their files stay on \(host)"
        // What was on a dead host is lost already.
        guard !target.without.contains(known.name) else { return [loss].compactMap(\.self) }
        try facts.cluster.requireNoExternalMember(on: known)
        let ignored = try await departure.requireOtherEndpoint()
        guard claims.isEmpty || abandonVolumes else {
            throw OperatorMessage.refusal(
                "the volumes of \(Self.list(claims)) are only on \(host), so their pods could run nowhere else",
                next:
                    "move their data first; or if it may be left behind: --abandon-volumes --no-wait-for-pods"
            )
        }
        return [loss, ignored].compactMap(\.self)
    }

    private static func list(_ claims: [String]) -> String {
        claims.prefix(10).joined(separator: ", ") + (claims.count > 10 ? " and \(claims.count - 10) more" : "")
    }

    private func membership(_ facts: any FactReader, _ target: StepTarget) async throws -> Membership {
        let known = facts.cluster.host(called: host)
        if drained, known.map(facts.cluster.nodes.contains) != true {
            throw OperatorMessage(.usage, "'\(host)' is not one master or worker of the inventory")
        }
        let found = try await Membership(of: host, UnboundFacts(facts))
        guard found.api.master != known else { throw OperatorMessage.refusal("\(host) is the only master") }
        try found.requireListOfMembers()
        if found.member != nil, let obstacle = found.obstacle { throw obstacle }
        var isGone = !found.isAlive
        let machine = known ?? found.member.flatMap(found.host)
        if let machine, !target.without.contains(machine.name) {
            isGone = try await facts.leftovers(on: machine.name).files.isEmpty || drained
        }
        guard isGone else {
            let name = machine?.name.text ?? host
            throw OperatorMessage.refusal(
                "\(name) is still a node",
                next: "if it has just died, wait a minute; else: rollbook run node-remove --host \(name)"
            )
        }
        return found
    }

    /// An API server that is killed or has lost its etcd stays in the Service `kubernetes`, and fails the requests of pods.
    private func masterToDrain(_ found: Membership, _ target: StepTarget) -> Host? {
        guard drained, found.isAlive else { return nil }
        return target.present(target.cluster.hosts(in: .master)).first { $0.isCalled(host) }
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let found = try await membership(facts, target)
        let risks = try await acceptedRisks(found, facts, target)
        let hasExternalMember =
            facts.cluster.topology == .external && facts.cluster.etcdHosts.contains { $0.isCalled(host) }
        let drain = masterToDrain(found, target) == nil ? [] : [StaticPodRestart.drain]
        let changes = [
            found.member.map {
                PlannedChange(
                    "remove the etcd member of \(host); \(found.margin ?? "")",
                    commands: drain + ["etcdctl member remove \($0.hexID)"]
                )
            },
            found.node.map {
                PlannedChange(
                    "delete the Node \($0.name), with its labels and taints",
                    commands: (found.member == nil ? drain : []) + ["kubectl delete node \($0.name)"]
                )
            },
            hasExternalMember && found.node != nil
                ? PlannedChange("its member of the external etcd stays listed, until: rollbook run etcd-member-remove")
                : nil,
        ].compactMap(\.self)
        guard !changes.isEmpty else { return .warning("neither etcd nor the API knows \(host)") }
        return .change(changes + risks.map { PlannedChange($0) })
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        var found = try await membership(context.facts, context.target)
        _ = try await acceptedRisks(found, context.facts, context.target)
        if drained, found.isAlive, found.node?.isCordoned == false {
            throw OperatorMessage.refusal("\(host) was not drained")
        }
        if let master = masterToDrain(found, context.target) {
            try await context.drainAPIServer(on: master)
            // Another member may have failed meanwhile.
            found = try await membership(context.freshFacts(), context.target)
        }
        try await found.removeFromCluster(context)
        return StepNote()
    }
}

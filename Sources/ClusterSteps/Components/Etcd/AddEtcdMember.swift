import ClusterModel
import RunEngine

/// `etcd.member-add`: puts a host on the member list, through another member; as a learner unless clients would suffer.
///
/// A learner does not count for quorum, so it does no harm if it never starts (etcd "Learner", 3.4 and later). Source of the
/// order: kubeadm's `join phase control-plane-join etcd`.
struct AddEtcdMember: MemberStep {
    static let kind = "etcd.member-add"
    static let summary = "Put a host on etcd's member list, usually as a learner"
    static let reversal = Reversal.undoable

    @Parameter("the host of the etcd member") var member: String

    struct Output: Codable, Sendable {
        /// In hex.
        let id: String
        /// What the new member must be started with: all members, including itself.
        let initialCluster: String
    }

    /// Whether the member votes from the start.
    ///
    /// API servers that share an etcd ask all its members in turn, and a learner fails every request that it gets (etcd 12789). A new
    /// voter takes no request until it has caught up. A voter is added only if quorum does not depend on it: all other members work, and
    /// the size of the quorum stays the same. So the voter can be removed again if it never starts.
    static func joinsAsVoter(_ view: EtcdSurvivors, in cluster: Cluster) -> Bool {
        let isShared = cluster.topology == .external || cluster.isEtcdShared == true
        let others = view.health.members.count { !$0.isLearner && $0 != view.entry }
        let areAllHealthy = view.health.healthyVoters == others
        let isQuorumTheSame = Quorum.needed(voters: others + 1) == Quorum.needed(voters: others)
        return isShared && others > 0 && areAllHealthy && isQuorumTheSame
    }

    func decide(_ view: EtcdSurvivors, about host: Host, in cluster: Cluster) throws -> Decision {
        if Self.joinsAsVoter(view, in: cluster) {
            return .change([
                PlannedChange(
                    "add \(view.name) at \(view.peerURL) as a voter: a learner would fail the API servers' requests, "
                        + "and quorum stays at \(Quorum.needed(voters: view.health.healthyVoters))",
                    commands: ["etcdctl member add \(view.name) --peer-urls=\(view.peerURL)"]
                )
            ])
        }
        return .change([
            PlannedChange(
                "add \(view.name) at \(view.peerURL) as a learner, which does not count for quorum",
                commands: ["etcdctl member add \(view.name) --peer-urls=\(view.peerURL) --learner"]
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> Output {
        let view = try await survivors(context)
        let present = try view.entry(in: try await MemberChange.members(context))
        if let present, !present.name.isEmpty {
            throw OperatorMessage(
                .stepFailed,
                "\(member) is a started member (\(present.hexID)); it must be removed first"
            )
        }
        let list = try await MemberChange.perform(
            Self.joinsAsVoter(view, in: context.cluster) ? Script.addEtcdVoter : Script.addEtcdMember,
            [view.name, view.peerURL, present == nil ? "add" : "is-there"],
            context
        )
        return try output(of: view, in: list)
    }

    private func output(of view: EtcdSurvivors, in list: [EtcdMemberEntry]) throws -> Output {
        guard let entry = try view.entry(in: list) else {
            throw OperatorMessage(.stepFailed, "etcd reported that it added \(member), but does not list it")
        }
        let all = list.flatMap { one in
            one.peerURLs.map { "\(one.id == entry.id ? view.name : one.name)=\($0)" }
        }
        return Output(id: entry.hexID, initialCluster: all.joined(separator: ","))
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        let view = try await survivors(context)
        let list = try await MemberChange.members(context)
        guard try view.entry(in: list) != nil else {
            return .notDone(detail: "\(member) is not on the member list")
        }
        return .done(
            output: try output(of: view, in: list),
            detail: "\(member) is on the member list"
        )
    }

    /// Removes a learner, or a voter that never started; a member that has voted is part of the cluster, and stays.
    func undo(_ output: Output, _ context: StepContext) async throws {
        let view = try await survivors(context)
        guard let entry = try view.entry(in: try await MemberChange.members(context)) else { return }
        let hasNeverStarted = entry.name.isEmpty
        guard entry.isLearner || hasNeverStarted else { return }
        _ = try await MemberChange.perform(Script.removeEtcdMember, [entry.hexID, String(entry.id)], context)
    }
}

import ClusterModel
import RunEngine

/// `etcd.member-promote`: makes a learner a voter as soon as it has caught up, through another member.
///
/// etcd refuses until the learner has 90 % of the leader's log, so asking is the test (etcd "Learner", `isLearnerReady`).
struct PromoteEtcdMember: MemberStep {
    static let kind = "etcd.member-promote"
    static let summary = "Make a learner a voting member once it has caught up"
    /// A voter stays a voter when the run is abandoned, because removing it is a separate replacement.
    ///
    /// A promotion that failed must not keep the learner from being taken off the list again.
    static let reversal = Reversal.nothingToUndo

    @Parameter("the host of the etcd member") var member: String

    struct Output: Codable, Sendable {
        let id: String
        let voters: Int
    }

    func decide(_ view: EtcdSurvivors, about host: Host, in cluster: Cluster) throws -> Decision {
        let voters = view.health.members.count { !$0.isLearner && $0 != view.entry } + 1
        if AddEtcdMember.joinsAsVoter(view, in: cluster) {
            return .change([
                PlannedChange("check that \(member) is one of \(voters) voters, and promote it if it is not")
            ])
        }
        return .change([
            PlannedChange(
                "promote \(member) to the last of \(voters) voters when it has caught up (asked every 2 s, for up to 10 min)",
                commands: ["etcdctl member promote ID"]
                    + (host.has(.master) ? StaticPodRestart.recoveryOfAPIServer : [])
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> Output {
        let view = try await survivors(context)
        guard let entry = try view.entry(in: try await MemberChange.members(context)) else {
            throw OperatorMessage(.stepFailed, "\(member) is not on the member list")
        }
        let list =
            entry.isLearner
            ? try await MemberChange.perform(
                Script.promoteEtcdMember,
                [entry.hexID],
                context,
                deadline: .seconds(700)
            ) : try await MemberChange.members(context)
        guard let after = try view.entry(in: list), !after.isLearner else {
            throw OperatorMessage(.stepFailed, "etcd reported that it promoted \(member), but lists it as a learner")
        }
        let host = try EtcdMemberParameter.host(member, in: context.cluster)
        // The member votes, whatever happens here: without this, the kubelet starts the API server after its back-off.
        if host.has(.master) { try? await context.restartAPIServerAfterEtcd(on: host) }
        return Output(id: after.hexID, voters: list.count { !$0.isLearner })
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        let view = try await survivors(context)
        let list = try await MemberChange.members(context)
        guard let entry = try view.entry(in: list), !entry.isLearner else {
            return .notDone(detail: "\(member) is not a voter")
        }
        return .done(
            output: Output(id: entry.hexID, voters: list.count { !$0.isLearner }),
            detail: "\(member) is a voter"
        )
    }
}

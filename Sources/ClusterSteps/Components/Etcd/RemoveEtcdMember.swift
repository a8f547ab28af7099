import ClusterModel
import RunEngine

/// `etcd.member-remove`: takes a member off the member list, through another member.
///
/// Remove first, then add: with the dead member still listed, etcd would need more voters than are alive, and refuses (etcd FAQ,
/// "Should I add a member before removing an unhealthy member?"). The id is found by name and peer address together, and given in
/// hex; `member remove` does not accept a name.
struct RemoveEtcdMember: MemberStep {
    static let kind = "etcd.member-remove"
    static let summary = "Take a member off etcd's member list"
    static let reversal = Reversal.irreversible(
        reason: "a removed member never comes back with its old data; etcd-member-replace adds it again"
    )

    @Parameter("the host of the etcd member") var member: String

    struct Output: Codable, Sendable {
        /// In hex; empty when it was gone already.
        let id: String
        let left: Int
    }

    func decide(_ view: EtcdSurvivors, about host: Host, in cluster: Cluster) throws -> Decision {
        guard let entry = view.entry else { return .noop("\(member) is not on the member list") }
        if let obstacle = view.obstacle(toRemoving: host) { return .blocked(obstacle) }
        let left = view.health.members.count - 1
        return .change([
            PlannedChange(
                "remove member \(entry.hexID) (\(entry.name.isEmpty ? "never started" : entry.name), "
                    + "\(entry.peerURLs.joined(separator: ","))); \(left) are left, \(Quorum.needed(voters: left)) needed for quorum",
                commands: ["etcdctl member remove \(entry.hexID)"]
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> Output {
        let host = try EtcdMemberParameter.host(member, in: context.target.cluster)
        let view = try await survivors(context)
        guard let entry = view.entry else { return Output(id: "", left: view.health.members.count) }
        if let obstacle = view.obstacle(toRemoving: host) { throw obstacle }
        let left = try await MemberChange.perform(Script.removeEtcdMember, [entry.hexID, String(entry.id)], context)
        guard try view.entry(in: left) == nil else {
            throw OperatorMessage(.stepFailed, "etcd reported that it removed \(entry.hexID), but still lists it")
        }
        return Output(id: entry.hexID, left: left.count)
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        let view = try await survivors(context)
        let members = try await MemberChange.members(context)
        guard try view.entry(in: members) == nil else {
            return .notDone(detail: "\(member) is still on the member list")
        }
        return .done(
            output: Output(id: "", left: members.count),
            detail: "\(member) is not on the member list any more"
        )
    }
}

import ClusterModel
import RunEngine

/// `etcd.repair-members`: corrects the member list in a member's database, which etcd 3.6 relies on.
///
/// etcd 3.5 reads its members from another store. 3.5.1 to 3.5.19 did not write a learner's promotion into the database, and up to
/// 3.5.25 a removal could be missed (etcd issues 19557, 20793 and 20967). From 3.5.26 on, `member update` writes that member into
/// every database again, and any membership change drops the members that were removed earlier.
struct RepairStoredMembers: RepeatableStep {
    static let kind = "etcd.repair-members"
    static let summary = "Before etcd 3.6: correct the list of members in a member's database"
    static let stepClass = StepClass.idempotent

    @Parameter("the version of etcd that the run upgrades to") var etcd = ""
    @Parameter("or the version of Kubernetes") var kubernetes: KubernetesVersion?

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        try EtcdTag.require("etcd", in: parameters)
        return parameters
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let idle = Decision.noop("it is not upgraded from etcd 3.5 to 3.6")
        guard let next = try await EtcdDestination(etcd: etcd, kubernetes: kubernetes, facts), next.release == .v36
        else {
            return idle
        }
        let own = try await facts.read(EtcdStatus(pki: facts.cluster.paths.pki, isReliedOn: false), on: target.name)
        guard ProgramVersion(own.version).map(next.follows) ?? true else { return idle }
        return .change([
            PlannedChange(
                "read the members in a snapshot; if they are wrong, have etcd write them again",
                commands: ["etcdctl member update ID --peer-urls=THE-SAME"]
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let wrong = try await StoredMemberList.faults(context)
        guard !wrong.isEmpty else { return StepNote() }
        let health = await EtcdHealth.now(context)
        // Before 3.5.31, this would make a true learner count as a voter (etcd issue 21694).
        let voters = health.members.filter { !$0.isLearner }
        let pairs = voters.flatMap { [$0.hexID, $0.peerURLs.joined(separator: ",")] }
        try await context.output(of: RemoteCommand(Script.rewriteMembers, [context.cluster.paths.pki] + pairs))
        let left = try await StoredMemberList.faults(context)
        guard left.isEmpty else {
            throw OperatorMessage(
                .stepFailed,
                "its database is still wrong: \(left.joined(separator: "; "))",
                state: "No member was upgraded to etcd 3.6",
                next: "rollbook run etcd-member-replace "
                    + "--host \(context.target.name) --reason bad-disk"
            ).continued(by: .abandon)
        }
        return StepNote("\(context.target.name): corrected in etcd's database: \(wrong.joined(separator: "; "))")
    }
}

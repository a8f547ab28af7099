import BackupStore
import ClusterModel
import RunEngine

/// `etcd.stored-members`: every database says of the members what is true, which etcd 3.6 relies on.
///
/// etcd 3.5 takes its members from another store, and 3.5.1 to 3.5.19 did not write a learner's promotion down in the database, nor
/// always a removal up to 3.5.25: 3.6 then starts with voters as learners, or with members that are long gone, and the cluster stands
/// still. The snapshots of this very run show it before the first master changes. Source: etcd issues 19557, 20793 and 20967; etcd
/// "Upgrade 3.5 to 3.6".
struct StoredMembersGate: Gate {
    static let kind = "etcd.stored-members"
    static let summary = "Where an upgrade brings etcd 3.6: the member list in this run's snapshots is correct"

    @Parameter("the Kubernetes version to upgrade to") var version: KubernetesVersion

    func facts(in cluster: Cluster) -> [FactRequest] {
        cluster.etcdHosts.map { FactRequest(EtcdStatus(pki: cluster.paths.pki), on: $0.name) }
    }

    func evaluate(_ facts: any FactReader) async throws -> GateVerdict {
        try await evaluate(facts, on: GateOccasion())
    }

    func evaluate(_ facts: any FactReader, on occasion: GateOccasion) async throws -> GateVerdict {
        let health = await EtcdHealth.read(facts, isReliedOn: false)
        let bringsEtcd = version.minor >= SkewRules.firstWithEtcd36
        guard bringsEtcd, facts.cluster.topology == .stacked,
            health.healthy.contains(where: { $0.status.version.hasPrefix("3.5.") })
        else { return .open(detail: "this upgrade does not go from etcd 3.5 to 3.6", remarks: []) }
        let snapshots = try occasion.results(of: SaveEtcdSnapshot.kind).filter { $0.output != .null }
        guard !snapshots.isEmpty else { return .open(detail: "looked for in the snapshots of the run", remarks: []) }
        var found: [String] = []
        for snapshot in snapshots {
            let stored = try snapshot.output.decode(SaveEtcdSnapshot.Output.self).facts.members ?? []
            found += Self.differences(stored, health.members).map { "\(snapshot.host): \($0)" }
        }
        guard !found.isEmpty else {
            return .open(detail: "\(snapshots.count) databases have the members as they are", remarks: [])
        }
        return .closed(
            OperatorMessage(
                .refused,
                "etcd 3.6 would not start with what the databases say of members: \(found.joined(separator: "; "))",
                state: "No master was changed",
                next: "have all members run etcd 3.5.26 or later, which puts it right when it starts "
                    + "(kubeadm-config: etcd.local.imageTag, then rolling-upgrade to a patch of the present minor); then plan again"
            )
        )
    }

    /// What a database has otherwise than the members themselves have it.
    static func differences(_ stored: [StoredMember], _ members: [EtcdMemberEntry]) -> [String] {
        guard !stored.isEmpty else { return [] }
        let lacking = members.filter { member in !stored.contains { $0.id == member.hexID } }
        let others = stored.compactMap { entry -> String? in
            guard let member = members.first(where: { $0.hexID == entry.id }) else {
                return "member \(entry.id) is stored, and was removed"
            }
            return entry.isLearner && !member.isLearner ? "\(member.name) is stored as a learner, and votes" : nil
        }
        return lacking.map { "\($0.name) is not stored" } + others
    }
}

import BackupStore
import ClusterModel
import RunEngine

/// `etcd.stored-members`: checks that every database has the correct member list, which etcd 3.6 relies on.
///
/// The gate only reads the snapshots of this run; `etcd.repair-members` also corrects the list.
struct StoredMembersGate: Gate {
    static let kind = "etcd.stored-members"
    static let summary = "If an upgrade installs etcd 3.6: the member list in this run's snapshots is correct"

    @Parameter("the Kubernetes version to upgrade to") var version: KubernetesVersion

    func facts(in cluster: Cluster) -> [FactRequest] {
        cluster.etcdHosts.map { FactRequest(EtcdStatus(pki: cluster.paths.pki), on: $0.name) }
    }

    func evaluate(_ facts: any FactReader) async throws -> GateVerdict {
        try await evaluate(facts, on: GateOccasion())
    }

    func evaluate(_ facts: any FactReader, on occasion: GateOccasion) async throws -> GateVerdict {
        let health = await EtcdHealth.read(facts, isReliedOn: false)
        let bringsEtcd = EtcdRelease.v36.isBrought(by: version)
        guard bringsEtcd, facts.cluster.topology == .stacked,
            health.healthy.contains(where: { $0.status.version.hasPrefix("3.5.") })
        else { return .open(detail: "this upgrade does not go from etcd 3.5 to 3.6", remarks: []) }
        let snapshots = try occasion.results(of: SaveEtcdSnapshot.kind).filter { $0.output != .null }
        guard !snapshots.isEmpty else { return .open(detail: "to be checked in the snapshots of the run", remarks: []) }
        var found: [String] = []
        for snapshot in snapshots {
            let stored = try snapshot.output.decode(SaveEtcdSnapshot.Output.self).facts.members ?? []
            found += StoredMemberList.differences(stored, health.members).map { "\(snapshot.host): \($0)" }
        }
        guard !found.isEmpty else {
            return .open(detail: "\(snapshots.count) databases have the correct members", remarks: [])
        }
        return .closed(
            OperatorMessage(
                .refused,
                "etcd 3.6 would not start with the databases' member lists: \(found.joined(separator: "; "))",
                state: "No master was changed",
                next: "use the step etcd.repair-members instead of this gate, as rolling-upgrade does"
            )
        )
    }
}

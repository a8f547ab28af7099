import ClusterModel

/// etcd's recent activity, over all members that could be checked.
package struct EtcdWork: Sendable, Hashable {
    /// A rolling restart of three members causes up to four elections.
    private static let tooManyElections = 5
    private static let tooManyStalls = 3

    /// The number of elections in the last 15 minutes.
    package let elections: Int
    /// The total since the members started; nil if none serves metrics.
    package let failedProposals: Int?
    /// The mean of the slowest member between the two samples; nil if no member synced in that time.
    package let syncMicroseconds: Int?
    let findings: [HealthFinding]

    /// Returns nil if no member could be checked.
    init?(_ activity: [HostName: EtcdActivity.Value], in cluster: Cluster) {
        let members = cluster.etcdHosts.compactMap { host in activity[host.name].map { (host: host.name, value: $0) } }
        guard !members.isEmpty else { return nil }
        elections = Set(members.flatMap(\.value.terms)).count
        let failed = members.compactMap(\.value.failedProposals)
        failedProposals = failed.isEmpty ? nil : failed.reduce(0, +)
        syncMicroseconds = members.compactMap(\.value.syncMicroseconds).max()

        let severity = cluster.policy(of: CheckEtcdDisk.name).severity
        var found = members.flatMap { Self.findings(on: $0.host, $0.value, disk: severity) }
        if elections >= Self.tooManyElections {
            let what = "etcd has elected \(elections) leaders in 15 minutes"
            let next = "rollbook plan preflight --only etcd-disk --only reachability"
            found.append(HealthFinding(.wrong, .etcdElections, what, next: next).explained(by: [.init(.etcdDisk)]))
        }
        findings = found
    }

    private static func findings(
        on host: HostName,
        _ value: EtcdActivity.Value,
        disk: CheckPolicy.Severity
    ) -> [HealthFinding] {
        var found: [HealthFinding] = []
        if value.stalls >= tooManyStalls, disk != .off {
            let what = "etcd's disk is slow: \(value.stalls) syncs of more than a second in 15 minutes"
            let next = "rollbook plan preflight --only etcd-disk --on \(host)"
            found.append(HealthFinding(disk == .fail ? .wrong : .slow, .etcdDisk, on: host, what, next: next))
        }
        if value.failingProposals > 0 {
            let finding = HealthFinding(
                .wrong,
                .etcdProposals,
                on: host,
                "etcd's proposals are failing",
                next: Diagnosis.etcdMembers
            )
            found.append(finding.explained(by: .etcd, .etcdLeader, .etcdSpace, .etcdDisk))
        }
        return found
    }
}

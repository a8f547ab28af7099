import BackupStore
import ClusterModel

/// What has become of the etcd member on each host, as far as that decides on a repair.
struct MemberStates {
    enum State {
        /// It answers, with or without a leader.
        case running
        /// It answers, and has the alarm CORRUPT.
        case corrupt
        /// It has lost its data, and has started an empty cluster alone, as kubeadm's first master does.
        case stray
        /// It has its data, and its kubelet does not run.
        case stopped
        /// Its manifest is put aside, or its unit is disabled.
        case parked
        /// It has data, and is being started, but does not answer.
        case failing
        /// It has no data.
        case empty
        /// The host has no file of a cluster.
        case reinstalled
        /// The host does not answer.
        case silent
        /// Rollbook could not look, or what it saw allows several explanations.
        case unknown
    }

    enum QuorumState { case held, lost, unknown }

    private(set) var states: [HostName: State] = [:]
    private let order: [HostName]
    /// Without the stray ones, whose answers are about another cluster.
    private let health: EtcdHealth
    private let isInDoubt: Bool

    init(_ cluster: Cluster, _ observations: [HostObservation], _ damage: DamageObservation, _ means: RepairMeans) {
        let members = observations.filter { HostObservation.runsEtcd($0.host, in: cluster) }
        let corrupt = members.flatMap { $0.etcd?.alarms ?? [] }.filter { !$0.isOutOfSpace }.map(\.member)
        order = members.map(\.host.name)
        var statuses: [(host: HostName, status: EtcdStatus.Value)] = []
        for seen in members {
            var state = Self.state(of: seen, damage)
            if state == .running, let own = seen.etcd {
                if own.members.count == 1, members.count > 1 {
                    state = Self.state(ofLoneMember: own, among: members, damage, means)
                } else if corrupt.contains(own.memberID) {
                    state = .corrupt
                }
            }
            states[seen.host.name] = state
            var absent = EtcdStatus.Value()
            absent.problem = "it is not a running member"
            statuses.append((seen.host.name, state == .running || state == .corrupt ? seen.etcd ?? absent : absent))
        }
        health = EtcdHealth(statuses)
        let hasLoneDoubt = members.contains { [states] in $0.etcd?.answers == true && states[$0.host.name] == .unknown }
        // Members on workers are found only through the member list, so without one they may be alive and unseen.
        isInDoubt = hasLoneDoubt || health.members.isEmpty && means.memberCount > members.count
    }

    private static func state(of seen: HostObservation, _ damage: DamageObservation) -> State {
        if seen.isSilent { return .silent }
        if seen.etcd?.answers == true { return .running }
        guard seen.etcd?.couldNotLook != true, let installation = damage.installations[seen.host.name] else {
            return .unknown
        }
        // Operators stop a static pod by moving its manifest away, and the data is then intact.
        if installation.form == .none { return damage.emptyHosts.contains(seen.host.name) ? .reinstalled : .unknown }
        if installation.isParked { return .parked }
        if !installation.hasData { return .empty }
        return installation.canStart ? .failing : .stopped
    }

    /// A member that lists only itself has started empty, or is the one that a restore has left: its revision shows which.
    private static func state(
        ofLoneMember own: EtcdStatus.Value,
        among members: [HostObservation],
        _ damage: DamageObservation,
        _ means: RepairMeans
    ) -> State {
        let answers = members.compactMap(\.etcd).filter(\.answers)
        let saved = means.newestGood?.revision
        if own.revision < max(saved ?? 0, answers.map(\.revision).max() ?? 0) { return .stray }
        // Two clusters are running, and only the operator knows which one has the wanted writes.
        if answers.contains(where: { $0.members.count > 1 }) { return .unknown }
        return saved == nil && damage.installations.values.contains(where: \.hasData) ? .unknown : .running
    }

    var quorum: QuorumState {
        if isInDoubt { return .unknown }
        if health.hasQuorum(outOfSight: hosts(that: .silent, .unknown).count) { return .held }
        // A member that knows a leader shows that one was elected, even if Rollbook does not see enough members.
        return hosts(that: .unknown).isEmpty && health.healthy.isEmpty ? .lost : .unknown
    }

    /// The running member with the latest write.
    var newest: (host: HostName, revision: Int64)? {
        health.statuses.filter { states[$0.host] == .running }.map { ($0.host, $0.status.revision) }.max { $0.1 < $1.1 }
    }

    func hosts(that wanted: State...) -> [HostName] { hosts(in: wanted) }

    /// Whether the members in these states would be enough.
    func hasQuorum(counting wanted: State...) -> Bool {
        Quorum.holds(healthy: hosts(in: wanted).count, of: health.voters)
    }

    func isListed(_ host: Host) -> Bool {
        health.members.contains { host.isCalled($0.name) || $0.peerURLs.contains { host.hasAddress($0.hostOfURL) } }
    }

    private func hosts(in wanted: [State]) -> [HostName] { order.filter { states[$0].map(wanted.contains) ?? false } }
}

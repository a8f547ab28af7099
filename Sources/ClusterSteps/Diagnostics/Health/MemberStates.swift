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
        /// The host has no etcd at all.
        case bare
        /// The host does not answer.
        case silent
        /// Rollbook could not look.
        case unknown
    }

    enum QuorumState { case held, lost, unknown }

    private(set) var states: [HostName: State] = [:]
    private let order: [HostName]
    /// Without the stray ones, whose answers are about another cluster.
    private let health: EtcdHealth

    /// `backupRevision` is that of the last good backup, which a member of the real cluster cannot be below.
    init(_ cluster: Cluster, _ observations: [HostObservation], _ damage: DamageObservation, backupRevision: Int64?) {
        let members = observations.filter { HostObservation.runsEtcd($0.host, in: cluster) }
        let longestList = members.map { $0.etcd?.members.count ?? 0 }.max() ?? 0
        let corrupt = members.flatMap { $0.etcd?.alarms ?? [] }.filter { !$0.isOutOfSpace }.map(\.member)
        order = members.map(\.host.name)
        var statuses: [(host: HostName, status: EtcdStatus.Value)] = []
        for seen in members {
            var state = Self.state(of: seen, damage.installations[seen.host.name])
            if state == .running, let own = seen.etcd {
                let isAlone = own.members.count == 1 && members.count > 1
                if isAlone, longestList > 1 || own.revision < backupRevision ?? 0 { state = .stray }
                if corrupt.contains(own.memberID) { state = .corrupt }
            }
            states[seen.host.name] = state
            var absent = EtcdStatus.Value()
            absent.problem = "it is not a running member"
            statuses.append((seen.host.name, state == .running || state == .corrupt ? seen.etcd ?? absent : absent))
        }
        health = EtcdHealth(statuses)
    }

    private static func state(of seen: HostObservation, _ installation: EtcdInstallation.Value?) -> State {
        if seen.isSilent { return .silent }
        if seen.etcd?.answers == true { return .running }
        guard seen.etcd?.couldNotLook != true, let installation else { return .unknown }
        if installation.form == .none { return installation.hasData ? .unknown : .bare }
        if installation.isParked { return .parked }
        if !installation.hasData { return .empty }
        return installation.canStart ? .failing : .stopped
    }

    var quorum: QuorumState {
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

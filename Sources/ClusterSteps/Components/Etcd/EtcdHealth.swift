package import ClusterModel

/// The health of an etcd cluster, computed from the status of each member; used by gates and by the backup.
package struct EtcdHealth: Sendable, Hashable {
    /// Members that are being written to count as equal up to this difference in revisions, plus the same amount for each second
    /// between their answers.
    private static let allowedRevisionLag: Int64 = 1000

    /// Hosts in inventory order with the status of their members.
    package let statuses: [(host: HostName, status: EtcdStatus.Value)]
    /// All members that a member with a leader lists.
    package let members: [EtcdMemberEntry]

    package init(_ statuses: [(host: HostName, status: EtcdStatus.Value)]) {
        self.statuses = statuses
        let lists = statuses.filter(\.status.answers).map(\.status.members)
        // A member that has lost its data may have started a cluster of its own.
        members = lists.first { $0.count > 1 } ?? lists.first { !$0.isEmpty } ?? []
    }

    package static func == (left: EtcdHealth, right: EtcdHealth) -> Bool {
        left.members == right.members && left.statuses.map(\.host) == right.statuses.map(\.host)
            && left.statuses.map(\.status) == right.statuses.map(\.status)
    }

    package func hash(into hasher: inout Hasher) {
        hasher.combine(members)
        for entry in statuses { hasher.combine(entry.host) }
    }

    /// Members that answer without an error and know a leader.
    package var healthy: [(host: HostName, status: EtcdStatus.Value)] {
        statuses.filter { $0.status.answers && $0.status.errors.isEmpty && $0.status.leader != 0 }
    }

    /// Hosts that answer, but on which Rollbook found no way to ask etcd: these members are not known to be down.
    package var unasked: [(host: HostName, status: EtcdStatus.Value)] {
        statuses.filter { $0.status.couldNotLook == true }
    }

    package var voters: Int {
        members.isEmpty ? statuses.count : members.count { !$0.isLearner }
    }

    /// Excludes learners, dead members and members that were never started.
    package var healthyVoters: Int { healthy.count { !$0.status.isLearner } }

    /// How many more members may be lost now; negative when there is no quorum.
    package var spare: Int { Quorum.spare(healthy: healthyVoters, of: voters) }

    /// Why etcd cannot afford to lose another member now, or nil.
    ///
    /// A single-member cluster never has a spare member, so an outage is expected when that member stops.
    package var obstacleToLosingOne: String? {
        guard refusals.isEmpty else { return refusals.text }
        guard voters > 1, spare < 1 else { return nil }
        let lacking = degradations.isEmpty ? "" : " (\(degradations.text))"
        return "etcd cannot lose another member: \(healthyVoters) of \(voters) voters are healthy, "
            + "\(Quorum.needed(voters: voters)) are needed\(lacking)"
    }

    /// Whether all that is wrong is a change of leader, or a member that is catching up; no single member's status shows these.
    var isSettling: Bool {
        let problems = refusals + degradations
        return !problems.isEmpty && problems.allSatisfy(\.isPassing)
    }

    /// A member's file has reached its quota: etcd takes no writes, on any member.
    package var isOutOfSpace: Bool { alarms.contains { $0.isOutOfSpace } }

    package var highestRevision: Int64 { healthy.map(\.status.revision).max() ?? 0 }

    /// The host of the leader; its member's name if that host does not answer, and nil if there is no leader.
    package var leaderHost: String? {
        guard let leader = healthy.first?.status.leader else { return nil }
        return healthy.first { $0.status.memberID == leader }?.host.text
            ?? members.first { $0.id == leader && !$0.name.isEmpty }?.name ?? "unknown"
    }

    var leaderName: String { leaderHost ?? "none" }

    /// What makes a snapshot worthless or dangerous now; empty when one can be taken.
    package var refusals: [EtcdProblem] {
        let answering = statuses.filter(\.status.answers)
        var found: [EtcdProblem] = []
        let isQuorumUnknown =
            !Quorum.holds(healthy: healthyVoters, of: voters)
            && Quorum.holds(healthy: healthyVoters + unasked.count, of: voters)
        if isQuorumUnknown {
            found.append(.couldNotLook(unasked.map(\.host), why: unasked.first?.status.problem ?? ""))
        } else if answering.isEmpty {
            found.append(.noAnswer(hosts: statuses.count, runsOn: statuses.filter(\.status.runs).map(\.host)))
        } else if healthy.isEmpty {
            found.append(.noLeader(answering: answering.count, of: statuses.count))
        } else if !Quorum.holds(healthy: healthyVoters, of: voters) {
            found.append(.noQuorum(healthy: healthyVoters, voters: voters))
        }
        let clusters = Dictionary(answering.map { ($0.host, $0.status.clusterID) }) { first, _ in first }
        if Set(clusters.values).count > 1 { found.append(.splitBrain(clusters)) }
        if Set(healthy.map(\.status.leader)).count > 1 { found.append(.differentLeaders) }
        found += alarms.filter { !$0.isOutOfSpace }.map(EtcdProblem.alarm)
        for (host, status) in answering
        where ProgramVersion(status.version).map(SkewRules.corruptingEtcd.contains) == true {
            found.append(.corruptingVersion(host, status.version))
        }
        return found
    }

    /// What is wrong although etcd works; a snapshot can be taken, but an operator should look.
    package var degradations: [EtcdProblem] {
        var found: [EtcdProblem] = []
        for (host, status) in statuses where !status.answers {
            found.append(.unhealthy(host, status.problem ?? "does not answer"))
        }
        for (host, status) in statuses where status.answers && !status.errors.isEmpty {
            found.append(.unhealthy(host, status.errors.joined(separator: ", ")))
        }
        for (host, status) in healthy where highestRevision - status.revision > allowedLag(of: status) {
            found.append(.behind(host, revisions: highestRevision - status.revision))
        }
        found += members.filter(\.name.isEmpty).map(EtcdProblem.neverStarted)
        // While a host does not answer, an unmatched member may be its own.
        if statuses.allSatisfy(\.status.answers) {
            let known = Set(statuses.map(\.status.memberID))
            found += members.filter { !$0.name.isEmpty && !known.contains($0.id) }.map(EtcdProblem.outsideInventory)
        }
        // A backup only reads, and a full database is a good moment to have one.
        return found + alarms.filter(\.isOutOfSpace).map(EtcdProblem.alarm)
    }

    /// A host that takes seconds to answer reports its revision at a different time from the others.
    private func allowedLag(of status: EtcdStatus.Value) -> Int64 {
        let newest = healthy.first { $0.status.revision == highestRevision }?.status
        guard let later = newest?.readBetween?.upperBound, let earlier = status.readBetween?.lowerBound else {
            return Self.allowedRevisionLag
        }
        return Self.allowedRevisionLag * (1000 + max(0, later - earlier)) / 1000
    }

    package var alarms: [EtcdAlarm] {
        Set(statuses.flatMap(\.status.alarms)).sorted { ($0.kind, $0.member) < ($1.kind, $1.member) }
    }

    /// The member a single snapshot is best taken from: the most up to date, a follower when there is a choice.
    package var bestSource: HostName? {
        let candidates = healthy.filter { !$0.status.isLearner }
        guard let best = candidates.map(\.status.raftAppliedIndex).max() else { return nil }
        let upToDate = candidates.filter { best - $0.status.raftAppliedIndex <= 8 }
        return (upToDate.first { !$0.status.isLeader } ?? upToDate.first)?.host
    }
}

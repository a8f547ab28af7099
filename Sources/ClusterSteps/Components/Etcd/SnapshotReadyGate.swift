import ClusterModel
import RunEngine

/// `etcd.snapshot-ready`: etcd has one leader and quorum, no alarm, one cluster id, and its members are at one revision.
///
/// `snapshot save` succeeds without a leader and then silently stores old data, so every backup checks this gate first.
/// What the inventory's `whenDegraded` allows (a member down while quorum holds) opens the gate with a warning.
struct SnapshotReadyGate: Gate {
    static let kind = "etcd.snapshot-ready"
    static let summary = "etcd can be trusted to give a current snapshot"

    func facts(in cluster: Cluster) -> [FactRequest] {
        cluster.etcdHosts.map { FactRequest(EtcdStatus(pki: cluster.paths.pki), on: $0.name) }
    }

    func evaluate(_ facts: any FactReader) async throws -> GateVerdict {
        let health = await EtcdHealth.read(facts)
        if !health.refusals.isEmpty {
            let isStale =
                health.refusals.contains(where: \.isOutage) && health.statuses.contains(where: \.status.answers)
            return .closed(
                OperatorMessage(
                    .refused,
                    health.refusals.text + (isStale ? "; a snapshot now would be stale" : ""),
                    state: "Nothing was changed and nothing published",
                    next: "look at the members: rollbook facts --only etcd.status"
                )
                .passing(if: health.isSettling)
            )
        }
        if !health.degradations.isEmpty, facts.cluster.backup.whenDegraded == .refuse {
            return .closed(
                OperatorMessage(
                    .refused,
                    "etcd is degraded: " + health.degradations.text,
                    state: "Nothing was changed and nothing published",
                    next: "fix it, or set backup.whenDegraded: store in the inventory"
                )
                .passing(if: health.isSettling)
            )
        }
        let leader = health.leaderName
        let cluster = String(health.healthy.first?.status.clusterID ?? 0, radix: 16)
        return .open(
            detail: "\(health.healthy.count) of \(health.voters) voters healthy, leader \(leader), revision "
                + "\(health.highestRevision), cluster \(cluster)",
            remarks: health.degradations.map { "degraded: \($0)" }
        )
    }
}

extension EtcdHealth {
    /// Reads every member's status; a host that cannot be reached counts as a member that does not answer.
    static func read(_ facts: any FactReader, except left: [HostName] = [], isReliedOn: Bool = true) async -> EtcdHealth
    {
        var statuses: [(host: HostName, status: EtcdStatus.Value)] = []
        for host in facts.cluster.etcdHosts where !left.contains(host.name) {
            do {
                statuses.append(
                    (
                        host.name,
                        try await facts.read(
                            EtcdStatus(pki: facts.cluster.paths.pki, isReliedOn: isReliedOn),
                            on: host.name
                        )
                    )
                )
            } catch {
                var unknown = EtcdStatus.Value()
                unknown.problem = error.message.event
                statuses.append((host.name, unknown))
            }
        }
        return EtcdHealth(statuses)
    }

    /// Asks all members that the run has not left out, now and at the same time.
    static func now(_ context: StepContext) async -> EtcdHealth {
        let (fact, hosts) = (
            EtcdStatus(pki: context.cluster.paths.pki), context.target.present(context.cluster.etcdHosts)
        )
        let facts = await context.freshFacts(readingAhead: hosts.map { FactRequest(fact, on: $0.name) })
        return await read(facts, except: context.target.without)
    }
}

import ClusterModel
import RunEngine

/// `etcd.healthy`: every etcd host of the inventory is a voting member of one cluster, none other is, and nothing is wrong.
struct EtcdHealthyGate: Gate {
    static let kind = "etcd.healthy"
    static let summary = "All etcd hosts are healthy voting members of one cluster, and there are no others"

    @Parameter("true: the alarm NOSPACE does not close the gate") var spaceAlarm = false

    func facts(in cluster: Cluster) -> [FactRequest] {
        cluster.etcdHosts.map { FactRequest(EtcdStatus(pki: cluster.paths.pki), on: $0.name) }
    }

    func evaluate(_ facts: any FactReader) async throws -> GateVerdict {
        verdict(on: await EtcdHealth.read(facts))
    }

    /// The verdict for the members that were asked; any other member on the list closes the gate.
    func verdict(on health: EtcdHealth) -> GateVerdict {
        let full = health.alarms.filter(\.isOutOfSpace).map(EtcdProblem.alarm)
        var found = (health.refusals + health.degradations).filter { !(spaceAlarm && full.contains($0)) }.map(
            \.description
        )
        let learners = health.members.filter(\.isLearner).map { $0.name.isEmpty ? $0.hexID : $0.name }
        if !learners.isEmpty { found.append("still a learner: \(learners.joined(separator: ", "))") }
        if health.members.count != health.statuses.count {
            found.append("\(health.members.count) members are listed, the inventory has \(health.statuses.count)")
        }
        guard !found.isEmpty else {
            return .open(
                detail:
                    "\(health.voters) voters healthy, leader \(health.leaderName), revision \(health.highestRevision)",
                remarks: full.map(\.description)
            )
        }
        return .closed(
            OperatorMessage(
                .refused,
                found.joined(separator: "; "),
                next: "rollbook facts --only etcd.status"
            )
            .passing(if: health.isSettling)
        )
    }
}

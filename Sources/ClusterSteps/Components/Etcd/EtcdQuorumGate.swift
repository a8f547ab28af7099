import ClusterModel
import RunEngine

/// `etcd.quorum`: one more member of etcd can be lost now, so a run may stop one.
///
/// Counted over voters as the members list them: a dead member and one that was never started are lost already, learners never
/// count. Source: etcd FAQ "What is failure tolerance?".
struct EtcdQuorumGate: Gate {
    static let kind = "etcd.quorum"
    static let summary = "One more member of etcd can be lost now"

    func facts(in cluster: Cluster) -> [FactRequest] {
        cluster.etcdHosts.map { FactRequest(EtcdStatus(pki: cluster.paths.pki), on: $0.name) }
    }

    func evaluate(_ facts: any FactReader) async throws -> GateVerdict {
        let health = await EtcdHealth.read(facts)
        if let obstacle = health.obstacleToLosingOne {
            let message = OperatorMessage(.refused, obstacle, next: "rollbook facts --only etcd.status")
            return .closed(message.passing(if: health.isSettling))
        }
        guard health.voters > 1 else {
            return .open(
                detail: "the only voter is healthy",
                remarks: ["the cluster is unavailable while its only etcd member is down"]
            )
        }
        return .open(
            detail: "\(health.healthyVoters) of \(health.voters) voters healthy, "
                + "\(Quorum.needed(voters: health.voters)) needed: \(health.spare) may be lost",
            remarks: health.degradations.map(\.description)
        )
    }
}

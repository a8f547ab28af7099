import ClusterModel
import RunEngine

/// Prefetches all the facts for `health` that need no API.
enum HealthQuestions {
    /// Sends each host one batch, because each costs a line in sudo's log, and a wrong password tried often can lock the account.
    static func readAhead(_ cluster: Cluster, _ cache: FactCache, depth: HealthDepth) async {
        let members = depth == .full ? cluster.etcdHosts : []
        // It comes last, so that the other facts are read between its two samples.
        let activity = members.map { FactRequest(EtcdActivity(cluster.paths), on: $0.name) }
        await cache.prefetch(
            HostObservation.facts(in: cluster, depth: depth) + KubernetesObservation.facts(in: cluster) + activity
        )
    }
}

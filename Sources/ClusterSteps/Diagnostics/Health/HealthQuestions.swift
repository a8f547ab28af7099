import ClusterModel
import RunEngine

/// Prefetches all the facts for `health` that need no API.
enum HealthQuestions {
    /// Reads etcd's activity in parallel with the other facts, because that script mostly waits between two samples.
    static func readAhead(_ cluster: Cluster, _ cache: FactCache, depth: HealthDepth) async {
        let members = depth == .full ? cluster.etcdHosts : []
        let activity = members.map { FactRequest(EtcdActivity(cluster.paths), on: $0.name) }
        let wanted =
            HostObservation.facts(in: cluster, depth: depth) + KubernetesObservation.facts(in: cluster) + activity
        let lines = lines(of: wanted, in: cluster)
        await withTaskGroup(of: Void.self) { group in
            for line in lines { group.addTask { await cache.prefetch(line) } }
        }
    }

    /// A host whose sudo needs a password gets a single batch, because a wrong password tried three times can lock the account.
    static func lines(of wanted: [FactRequest], in cluster: Cluster) -> [[FactRequest]] {
        var withPassword: Set<HostName> = []
        for host in cluster.hosts {
            if case .sudoWithPassword = host.ssh.become { withPassword.insert(host.name) }
        }
        func isAside(_ request: FactRequest) -> Bool {
            request.name == EtcdActivity.name && !withPassword.contains(request.host)
        }
        return [wanted.filter { !isAside($0) }, wanted.filter(isAside)]
    }
}

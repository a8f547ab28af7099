import ClusterModel
import RunEngine

/// How the hosts are asked for all of health that needs no API.
enum HealthQuestions {
    /// Asks each host in three lines at once.
    ///
    /// In one line, the deadlines for a hanging API server, its certificate and the VIP would add up. etcd's activity mostly waits too.
    static func readAhead(_ cluster: Cluster, _ cache: FactCache) async {
        let activity = cluster.etcdHosts.map { FactRequest(EtcdActivity(cluster.paths), on: $0.name) }
        let wanted = HostObservation.facts(in: cluster) + KubernetesObservation.facts(in: cluster) + activity
        let lines = lines(of: wanted, in: cluster)
        await withTaskGroup(of: Void.self) { group in
            for line in lines { group.addTask { await cache.prefetch(line) } }
        }
    }

    /// A host whose sudo wants a password stays in one line: a wrong password, tried three times, can lock the account.
    static func lines(of wanted: [FactRequest], in cluster: Cluster) -> [[FactRequest]] {
        var withPassword: Set<HostName> = []
        for host in cluster.hosts {
            if case .sudoWithPassword = host.ssh.become { withPassword.insert(host.name) }
        }
        var (main, certificates, waiting): ([FactRequest], [FactRequest], [FactRequest]) = ([], [], [])
        for request in wanted {
            switch request.name {
            case _ where withPassword.contains(request.host): main.append(request)
            case HostCertificates.name: certificates.append(request)
            case VIPReadiness.name, EtcdActivity.name: waiting.append(request)
            default: main.append(request)
            }
        }
        return [main, certificates, waiting]
    }
}

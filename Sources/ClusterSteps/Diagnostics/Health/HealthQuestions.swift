import ClusterModel
import RunEngine

/// How the hosts are asked for all of health that needs no API.
enum HealthQuestions {
    /// etcd's activity mostly waits between two looks, so it is asked in a line of its own, beside all the rest.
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
        func isAside(_ request: FactRequest) -> Bool {
            request.name == EtcdActivity.name && !withPassword.contains(request.host)
        }
        return [wanted.filter { !isAside($0) }, wanted.filter(isAside)]
    }
}

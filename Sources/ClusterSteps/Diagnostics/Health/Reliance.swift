package import ClusterModel

/// Something that the cluster needs, and the hosts of which at least one must stay up to provide it.
package struct Reliance: Sendable, Hashable {
    package let hosts: [HostName]
    /// The text to report if there is only one such host.
    package let what: String
    package let next: String

    /// Everything that depends on masters besides etcd and the API servers, plus cluster DNS wherever it runs.
    static func all(
        in cluster: Cluster,
        _ observations: [HostObservation],
        _ seen: KubernetesObservation,
        leaderships: [Leadership],
        readyMasters: [HostName]
    ) -> [Reliance] {
        let ofPrograms = leaderships.map { leadership in
            let next = "kubectl -n kube-system get pods -l component=\(leadership.program) -o wide"
            return Reliance(hosts: leadership.able, what: "it has the only working \(leadership.program)", next: next)
        }
        let ofKubelets = cluster.nodes.compactMap { host in
            seen.hosts[host.name].flatMap { NodeFindings.onlyMaster(of: host, $0, in: cluster) }
        }
        .uniqued.map {
            Reliance(hosts: [$0.name], what: "kubelets talk to it alone", next: "rollbook health --verbose")
        }
        let serving = observations.filter { $0.host.has(.loadBalancer) && $0.servingProblems(in: cluster).isEmpty }.map(
            \.host.name
        )
        let ofProxies = [
            Reliance(hosts: serving, what: "it is the only load balancer that serves", next: Diagnosis.loadBalancers)
        ]
        .filter { !serving.isEmpty && $0.needsMasters(of: cluster) }
        let ofVIP = [VIPCarriers(cluster, observations)?.reliance].compactMap(\.self)
        return ofPrograms + ofKubelets + ofProxies + ofVIP + ofBalancers(cluster, observations, readyMasters)
            + ofServices(cluster, seen)
    }

    /// Any load balancer may hold the VIP when a master fails, so the server list of each one counts.
    private static func ofBalancers(
        _ cluster: Cluster,
        _ observations: [HostObservation],
        _ ready: [HostName]
    ) -> [Reliance] {
        observations.compactMap { seen in
            guard let unserved = seen.balancer?.route(of: cluster)?.route.unservedMasters, !unserved.isEmpty else {
                return nil
            }
            return Reliance(
                hosts: ready.filter { name in !unserved.contains { $0.name == name } },
                what: "\(seen.host.name) sends clients to no other master",
                next: "rollbook plan load-balancers-configure"
            )
        }
    }

    private static func ofServices(_ cluster: Cluster, _ seen: KubernetesObservation) -> [Reliance] {
        guard let services = seen.services else { return [] }
        let names = NodeNames(seen.nodes, of: cluster)
        func reliance(on service: EssentialServices.Service, _ title: String, next: String) -> Reliance? {
            let hosts = service.ready.compactMap { names[$0] }
            guard !hosts.isEmpty, hosts.count == service.ready.count else { return nil }
            return Reliance(hosts: hosts, what: "it has all ready pods of \(title)", next: next)
        }
        let dns = services.dns.flatMap {
            reliance(on: $0, $0.user, next: "kubectl -n kube-system rollout restart deployment -l k8s-app=kube-dns")
        }
        let others = (services.webhooks.map { ("webhook", $0) } + services.aggregated.map { ("aggregated API", $0) })
            .compactMap { reliance(on: $1, "\($0) \($1.user)", next: "kubectl -n \($1.namespace) get pods -o wide") }
        // Most of these services have one replica on a worker, and that replica moves when the worker is drained.
        return [dns].compactMap(\.self) + others.filter { $0.needsMasters(of: cluster) }
    }

    func needsMasters(of cluster: Cluster) -> Bool {
        hosts.allSatisfy { cluster.host(named: $0)?.has(.master) == true }
    }
}

import ClusterModel
import ClusterSteps

/// One kind of component that Prometheus scrapes, with its hosts from the inventory.
struct ScrapeJob {
    enum Access {
        case plain
        /// HTTPS with the token, and a certificate of the cluster's CA.
        case verified
        /// HTTPS with the token; scheduler and controller manager generate a self-signed certificate at every start.
        case selfSigned
    }

    /// The value of the label `part`.
    let part: String
    let access: Access
    /// `ADDRESS:PORT`, each with the value of the label `host`.
    let targets: [(address: String, host: String)]

    /// Whether the job scrapes the admin machine's node_exporter, which may also have `health` metrics of other clusters.
    var isOfController: Bool { part == "controller" }

    static func all(in cluster: Cluster, balancerPort: Int, controller: String) -> [ScrapeJob] {
        func job(_ part: String, _ access: Access, _ hosts: [Host], port: Int) -> ScrapeJob {
            ScrapeJob(
                part: part,
                access: access,
                targets: hosts.map { ($0.clusterAddress.withPort(port), $0.name.text) }
            )
        }
        let masters = cluster.hosts(in: .master)
        return [
            job("etcd", .plain, cluster.etcdHosts, port: 2381),
            job("api-server", .verified, masters, port: cluster.apiPort),
            job("scheduler", .selfSigned, masters, port: 10259),
            job("controller-manager", .selfSigned, masters, port: 10257),
            job("load-balancer", .plain, cluster.hosts(in: .loadBalancer), port: balancerPort),
            ScrapeJob(part: "controller", access: .plain, targets: [(controller, "controller")]),
        ].filter { !$0.targets.isEmpty }
    }
}

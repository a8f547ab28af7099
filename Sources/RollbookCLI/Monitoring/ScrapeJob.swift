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

    /// The parts whose metrics ports are closed until the operator opens them.
    static let closedParts = ["etcd", "scheduler", "controller-manager", "load-balancer"]

    /// The value of the label `job`.
    ///
    /// The alerts of etcd's mixin, which kube-prometheus-stack includes, apply to every job with "etcd" in its name. They would
    /// take each value of `host` for a cluster with one member.
    func name(in cluster: ClusterID) -> String { plainName(in: cluster).replacing("etcd", with: "store") }

    func plainName(in cluster: ClusterID) -> String { "rollbook-\(cluster)-\(part)" }

    /// The jobs that have targets, except those of the parts that are `closed`.
    static func all(in cluster: Cluster, balancerPort: Int, controller: String, closed: [String] = []) -> [ScrapeJob] {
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
        ].filter { !$0.targets.isEmpty && !closed.contains($0.part) }
    }
}

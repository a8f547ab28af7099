import ClusterModel

/// The hosts and ports that a host of a cluster must be able to connect to, and why.
///
/// | from | to | port |
/// |---|---|---|
/// | masters | other masters | 10250; with stacked etcd 2379 and 2380 |
/// | masters | etcd hosts | 2379 |
/// | masters | workers | 10250 |
/// | masters, workers | where the API is | the API's port |
/// | etcd hosts | other etcd hosts | 2380 |
/// | load balancers | masters | 6443 |
///
/// A host that has several roles dials for each of them.
///
/// The API is at the VIP, else at every load balancer, else at every master. Workers are not dialled by workers, so the number
/// of dials grows with the number of workers, not with its square: 100 workers and 3 masters make 400 of them.
/// Sources: kubernetes.io "Ports and Protocols"; etcd.io "Clustering Guide".
struct DialPlan: Sendable, Hashable {
    struct Dial: Sendable, Hashable {
        /// nil for the VIP, which is on whichever host holds it.
        let host: HostName?
        let address: String
        let port: Int
        let purpose: String
    }

    let dials: [Dial]

    /// With `workers`, the plan leaves out all other workers.
    init(of host: Host, in cluster: Cluster, workers: [Host]? = nil) {
        func dial(_ hosts: [Host], _ port: Int, _ purpose: String) -> [Dial] {
            hosts.filter { $0.name != host.name }.map {
                Dial(host: $0.name, address: $0.clusterAddress, port: port, purpose: purpose)
            }
        }
        let masters = cluster.hosts(in: .master)
        let balancers = cluster.hosts(in: .loadBalancer)
        let api =
            if let vip = cluster.vip {
                [Dial(host: nil, address: vip, port: cluster.loadBalancerPort, purpose: "API")]
            } else if balancers.isEmpty {
                dial(masters, cluster.apiPort, "API")
            } else {
                dial(balancers, cluster.loadBalancerPort, "API")
            }
        let etcd = cluster.etcdHosts
        var dials = host.role == .master ? dial(etcd, 2379, "etcd clients") : []
        if etcd.contains(where: { $0.name == host.name }) { dials += dial(etcd, 2380, "etcd peers") }
        if host.role == .master || host.role == .worker { dials += api }
        if host.role == .master {
            dials += dial(masters, 10250, "kubelet") + dial(workers ?? cluster.hosts(in: .worker), 10250, "kubelet")
        }
        if host.has(.loadBalancer) {
            dials += dial(masters, cluster.apiPort, "API server").filter { server in
                !dials.contains { $0.address == server.address && $0.port == server.port }
            }
        }
        self.dials = dials
    }
}

extension DialPlan {
    /// The hosts that may have the VIP.
    static func holders(in cluster: Cluster) -> [Host] {
        let balancers = cluster.hosts(in: .loadBalancer)
        return balancers.isEmpty ? cluster.hosts(in: .master) : balancers
    }

    /// The TCP ports of a host that other hosts dial, and from where: the reverse of their plans.
    static func callers(of host: Host, in cluster: Cluster) -> [(port: Int, addresses: [IPAddress])] {
        let mayHoldVIP = holders(in: cluster).contains(host)
        var callers: [Int: [IPAddress]] = [:]
        // Only masters dial workers, and there may be thousands of those.
        let others = host.roles == [.worker] ? cluster.hosts(in: .master) : cluster.hosts
        for other in others where other.name != host.name {
            guard let address = IPAddress(other.clusterAddress) else { continue }
            let dials = DialPlan(of: other, in: cluster, workers: host.has(.worker) ? [host] : []).dials
            for dial in dials where dial.host == host.name || dial.host == nil && mayHoldVIP {
                if callers[dial.port]?.last != address { callers[dial.port, default: []].append(address) }
            }
        }
        return callers.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }
}

extension Cluster {
    /// The first of the hosts with these addresses, for a message.
    func named(_ addresses: [IPAddress]) -> String {
        let names = hosts.filter { IPAddress($0.clusterAddress).map(addresses.contains) ?? false }.map(
            \.name.text
        )
        return names.prefix(3).joined(separator: ", ") + (names.count > 3 ? " and \(names.count - 3) more" : "")
    }
}

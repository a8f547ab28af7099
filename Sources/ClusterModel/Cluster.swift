/// Who runs etcd: kubeadm, as a static pod on the masters, or another tool, on separate hosts.
package enum EtcdTopology: String, Sendable, Hashable, Codable, CaseIterable { case stacked, external }

/// Files and folders on the hosts, with kubeadm's and Debian's defaults.
package struct ClusterPaths: Sendable, Hashable, Codable {
    package var etcdData = "/var/lib/etcd"
    package var pki = "/etc/kubernetes/pki"
    package var kubernetes = "/etc/kubernetes"
    package var haproxy = "/etc/haproxy/haproxy.cfg"
    package var keepalived = "/etc/keepalived/keepalived.conf"
    package var nginx = "/etc/nginx/nginx.conf"
    /// The folder that kubeadm gets as `--patches`, which it does not remember; nil for none.
    package var patches: String?

    package init() {}
}

/// The three address ranges of a cluster, as CIDR texts that were checked when the inventory was read.
package struct ClusterNetworks: Sendable, Hashable, Codable {
    package var nodes: String?
    package var pods: String?
    package var services: String?

    package init() {}
}

/// One cluster: the typed form of an inventory file.
///
/// Hosts keep the order of the file, always.
package struct Cluster: Sendable, Hashable, Codable {
    private enum CodingKeys: String, CodingKey {
        case id, topology, isEtcdShared, vip, endpoint, apiPort
        case balancerPort = "loadBalancerPort"
        case networks, paths, backup, preflight, drills, timeZone, binaries, settleTimeoutMs, ingress, hooks
        case list = "hosts"
    }

    package let id: ClusterID
    package private(set) var topology: EtcdTopology
    /// True if the hosts show that API servers use several members of a stacked etcd; otherwise nil.
    package var isEtcdShared: Bool?
    package var vip: String?
    /// `HOST:PORT` of a load balancer that only the hosts know; nil if the cluster has a VIP or load balancers.
    package var endpoint: String?
    /// The port of the API servers themselves.
    package let apiPort: Int
    /// Nil where the load balancers listen on the port of the API servers.
    private let balancerPort: Int?
    package let networks: ClusterNetworks
    package let paths: ClusterPaths
    package private(set) var backup: BackupPolicy
    /// The checks whose policy is not the default; nil for none.
    package let preflight: [String: CheckPolicy]?
    /// Nil for the defaults.
    package var drills: DrillPolicy?
    /// The time zone of maintenance windows, such as `Asia/Seoul`; nil for UTC.
    package var timeZone: String?
    /// A URL, or a folder on the admin machine, with Kubernetes' releases for nodes without packages; nil for the official URL.
    package var binaries: String?
    /// Nil for the default of `settleTimeout`.
    package var settleTimeoutMs: Int64?
    /// Nil for none.
    package var ingress: [IngressPort]?
    /// In the order of the inventory; nil for none.
    package var hooks: [HostHook]?
    private var list: HostList

    package init(
        id: ClusterID,
        topology: EtcdTopology = .stacked,
        vip: String? = nil,
        apiPort: Int = 6443,
        loadBalancerPort: Int? = nil,
        networks: ClusterNetworks = ClusterNetworks(),
        paths: ClusterPaths = ClusterPaths(),
        backup: BackupPolicy = BackupPolicy(),
        preflight: [String: CheckPolicy]? = nil,
        hosts: [Host]
    ) {
        self.id = id
        self.topology = topology
        self.vip = vip
        self.apiPort = apiPort
        balancerPort = loadBalancerPort == apiPort ? nil : loadBalancerPort
        self.networks = networks
        self.paths = paths
        self.backup = backup
        self.preflight = preflight
        list = HostList(hosts)
    }

    package var hosts: [Host] { list.all }

    /// The masters and workers.
    package var nodes: [Host] { list.nodes }

    /// Whether the hosts know any host by an IPv6 address.
    package var hasIPv6Address: Bool { list.hasIPv6Address }

    /// The port at which clients come to the API: that of the VIP and of the load balancers.
    package var loadBalancerPort: Int { balancerPort ?? apiPort }

    /// How long a run waits for parts that worked before it to work again.
    package var settleTimeout: Duration { .milliseconds(settleTimeoutMs ?? 300_000) }

    /// The hosts that have a role, whatever else they do.
    package func hosts(in role: Role) -> [Host] { list.byRole[role] ?? [] }

    /// The hosts that run etcd members: those with the etcd role, else the masters when stacked.
    package var etcdHosts: [Host] {
        let named = hosts(in: .etcd)
        return named.isEmpty && topology == .stacked ? hosts(in: .master) : named
    }

    /// The cluster with etcd on every host that has the address of a member, whatever the inventory says of that host.
    ///
    /// No role is removed: a host that should run a member, and has none, must still be checked.
    package func placingEtcd(at members: [String]) -> Cluster {
        let known = Set(etcdHosts.map(\.name))
        let found = hosts.filter { host in !known.contains(host.name) && members.contains(where: host.hasAddress) }
        guard !found.isEmpty else { return self }
        let all = known.union(found.map(\.name))
        var cluster = self
        cluster.list = HostList(hosts.map { all.contains($0.name) ? $0.adding(.etcd) : $0 })
        return cluster
    }

    /// The cluster with another topology, and with etcd on the same hosts.
    package func withTopology(_ new: EtcdTopology) -> Cluster {
        guard new != topology else { return self }
        let members = Set(etcdHosts.map(\.name))
        var cluster = self
        cluster.topology = new
        cluster.list = HostList(hosts.map { members.contains($0.name) ? $0.adding(.etcd) : $0 })
        return cluster
    }

    package func policy(of check: String) -> CheckPolicy { preflight?[check] ?? CheckPolicy() }

    package func host(named name: HostName) -> Host? { list.byName[name].map { hosts[$0] } }

    /// The host that an operator means by a name, as in `Host.isCalled`.
    package func host(called name: String) -> Host? { list.byAnyName[name.lowercased()].map { hosts[$0] } }

    /// Those of the names that are hosts, in the order of the inventory.
    package func hosts(named names: some Sequence<HostName>) -> [Host] {
        Set(names.compactMap { list.byName[$0] }).sorted().map { hosts[$0] }
    }
}

extension Host {
    fileprivate func adding(_ role: Role) -> Host {
        Host(
            name: name,
            role: self.role,
            otherRoles: otherRoles + [role],
            otherNames: otherNames,
            ssh: ssh,
            clusterAddress: clusterAddress,
            labels: labels
        )
    }
}

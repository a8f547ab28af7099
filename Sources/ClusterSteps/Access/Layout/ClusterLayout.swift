package import ClusterModel
package import RunEngine

/// How a cluster is built, read from what is installed on its hosts.
///
/// Hosts that cannot be read, and hosts that are empty, say nothing. So each answer may be unknown, and an unknown answer
/// refuses nothing and corrects nothing.
package struct ClusterLayout: Sendable {
    typealias Seen = (host: Host, layout: NodeLayout.Value)

    /// Where etcd's members run, and what starts them.
    enum Etcd: String, Sendable {
        case podsOnMasters = "static pods on the masters"
        case unitsOnMasters = "systemd units on the masters"
        case podsElsewhere = "static pods on other hosts than the masters"
        case unitsElsewhere = "systemd units on other hosts than the masters"
        case elsewhere = "on other hosts than the masters"
    }

    /// The cluster as the inventory describes it.
    let inventory: Cluster
    let seen: [Seen]

    init(_ inventory: Cluster, seen: [Seen]) { (self.inventory, self.seen) = (inventory, seen) }

    /// Reads these hosts of the reader's cluster.
    package init(of hosts: [Host], _ facts: any FactReader) async {
        let fact = NodeLayout(facts.cluster.paths)
        self.init(facts.cluster, seen: await SharedReading(facts, of: hosts) { _ in fact }.known.map { ($0, $1) })
    }

    /// The facts that `init(of:_:)` reads, for prefetching.
    package static func facts(on hosts: [Host], in cluster: Cluster) -> [FactRequest] {
        hosts.map { FactRequest(NodeLayout(cluster.paths), on: $0.name) }
    }

    /// The masters that have an API server.
    var masters: [NodeLayout.Value] {
        seen.filter { $0.host.has(.master) && $0.layout.apiServer != nil }.map(\.layout)
    }

    var kubelets: [(host: Host, kubelet: NodeLayout.Kubelet)] {
        seen.compactMap { host, layout in host.isNode ? layout.kubelet.map { (host, $0) } : nil }
    }

    package var installer: Installer? { seen.lazy.compactMap(\.layout.installer).first }

    /// What runs the control plane, if that is certainly not kubeadm.
    var otherControlPlane: String? {
        guard !masters.contains(where: { $0.apiServer == .staticPod }) else { return nil }
        let ofMasters = seen.filter { $0.host.has(.master) }.map(\.layout)
        // A host with kubeadm's kubelet.conf may only have that folder from an earlier installation.
        let distribution = ofMasters.filter { $0.kubelet == nil }.compactMap(\.otherDistribution).first
        return distribution ?? (masters.isEmpty ? nil : "systemd units")
    }

    var etcd: Etcd? {
        guard !masters.isEmpty else { return nil }
        if masters.contains(where: { $0.etcd == .staticPod }) { return .podsOnMasters }
        // A master may have a unit of etcd that its API server does not use.
        let members = seen.filter { host, _ in inventory.etcdHosts.contains(host) }
        if members.contains(where: { $0.host.has(.master) && $0.layout.etcd == .unit }) { return .unitsOnMasters }
        // With a member on its own host, the manifest of etcd has only gone missing.
        guard !etcdServers.isEmpty, !etcdServers.contains(where: isMasterOrLocal) else { return nil }
        switch members.lazy.compactMap(\.layout.etcd).first {
        case .staticPod: return .podsElsewhere
        case .unit: return .unitsElsewhere
        case nil: return .elsewhere
        }
    }

    /// The hosts in the API servers' `--etcd-servers`.
    var etcdServers: [String] { masters.flatMap(\.etcdServers).map(\.hostOfURL).uniqued }

    /// Whether an API server uses several members, and not only the one beside it.
    var isEtcdShared: Bool { masters.contains { Set($0.etcdServers.map(\.hostOfURL)).count > 1 } }

    var kubeVIP: NodeLayout.KubeVIP? { masters.lazy.compactMap(\.kubeVIP).first }

    /// `HOST:PORT` of something that stands before the masters; nil if admin.conf leads to a master itself.
    var frontEndpoint: String? {
        let fronts = masters.compactMap { master -> String? in
            guard let url = master.endpoint?.wholeMatch(of: /https:\/\/([^\/\s]+:[0-9]+)\/?/) else { return nil }
            let addresses = [String(url.1).hostOfURL] + master.endpointAddresses
            return addresses.contains(where: isMasterOrLocal) ? nil : String(url.1)
        }
        return fronts.count == masters.count && Set(fronts).count == 1 ? fronts.first : nil
    }

    /// The URL of the proxy that each worker has for the API; nil if they have none, or no worker was read.
    var workerProxy: String? {
        kubelets.first { !$0.host.has(.master) && $0.kubelet.server.hostOfURL.isLocalHost }?.kubelet.server
    }

    private func isMasterOrLocal(_ address: String) -> Bool {
        address.isLocalHost || inventory.hosts(in: .master).contains { $0.hasAddress(address) || $0.isCalled(address) }
    }
}

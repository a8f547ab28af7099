import ClusterModel

/// What a host's firewall has to let in, and from where.
///
/// Sources: kubernetes.io "Ports and Protocols", and the system requirements of flannel, Calico and Cilium.
struct NeededTraffic {
    struct Need: Hashable {
        let traffic: Traffic
        let source: CIDR
        var isOfPods = false

        /// The host's own pods come through an interface that is usually in no zone.
        func ways(besides interface: String?) -> [String?] { isOfPods ? [interface, nil] : [interface] }
    }

    private static let kubelet = Traffic.tcp(10250)
    /// VXLAN of flannel and Cilium, and of Calico; Calico's IP in IP, BGP and Typha; Cilium's health checks.
    ///
    /// All are opened, whichever CNI there is: where nothing listens, an open port does no harm.
    private static let ofPodNetworks: [Traffic] = [.udp(8472), .udp(4789), .ipip, .tcp(179), .tcp(5473), .tcp(4240)]

    let host: Host
    let cluster: Cluster

    private func needs(_ traffic: [Traffic], from hosts: [Host]) -> [Need] {
        let addresses = hosts.filter { $0.name != host.name }.compactMap { IPAddress($0.clusterAddress) }
        return needs(traffic, from: addresses.map(CIDR.init(only:)))
    }

    private func needs(_ traffic: [Traffic], from sources: [CIDR]) -> [Need] {
        sources.flatMap { source in traffic.map { Need(traffic: $0, source: source) } }
    }

    /// Traffic without which creating a cluster or joining a host always fails.
    var vital: [Need] {
        var all = DialPlan.callers(of: host, in: cluster).flatMap { port, addresses in
            needs([.tcp(port)], from: addresses.map(CIDR.init(only:)))
        }
        // The Service `kubernetes` leads to the API servers themselves.
        if host.has(.master) { all += needs([.tcp(cluster.apiPort)], from: cluster.hosts.filter(\.isNode)) }
        if host.has(.worker) {
            let ports = (cluster.ingress ?? []).flatMap { [$0.nodePort, $0.checkPort ?? $0.nodePort] }
            all += needs(ports.map(Traffic.tcp), from: cluster.hosts(in: .loadBalancer))
        }
        return all
    }

    /// The VRRP traffic without which every load balancer takes the VIP.
    var advertisements: [Need] {
        guard host.has(.loadBalancer), let vip = cluster.vip.flatMap(IPAddress.init) else { return [] }
        let balancers = cluster.hosts(in: .loadBalancer)
        guard vip.family == .v6 else { return needs([.vrrp], from: balancers) }
        // Over IPv6 they come from link-local addresses.
        return balancers.count > 1 ? needs([.vrrp], from: [HostFirewall.range("fe80::/10")].compactMap(\.self)) : []
    }

    func all(pods: [CIDR], clients: [CIDR]) -> [Need] {
        var all = vital + advertisements
        if host.isNode {
            // A pod that asks a kubelet, as metrics-server does, may come with its own address or with its node's.
            all += needs(Self.ofPodNetworks + [Self.kubelet], from: cluster.hosts.filter(\.isNode))
            let ofPods = [Self.kubelet] + (host.has(.master) ? [.tcp(cluster.apiPort)] : [])
            all += pods.flatMap { range in ofPods.map { Need(traffic: $0, source: range, isOfPods: true) } }
        }
        if cluster.etcdHosts.contains(host) { all += needs([.tcp(2379)], from: cluster.etcdHosts) }
        if DialPlan.holders(in: cluster).contains(host) {
            let api = Traffic.tcp(host.has(.loadBalancer) ? cluster.loadBalancerPort : cluster.apiPort)
            let ingress = host.has(.loadBalancer) ? (cluster.ingress ?? []).map { Traffic.tcp($0.port) } : []
            all += needs([api] + ingress, from: cluster.hosts) + needs([api] + ingress, from: clients)
        }
        return all
    }
}

extension CIDR {
    init(only address: IPAddress) { self.init(containing: address, prefixLength: address.family.width) }

    func covers(_ other: CIDR) -> Bool { contains(other.first) && contains(other.last) }

    /// A single address without its length, as firewalls show it.
    var shortest: String { first == last ? first.description : description }
}

extension HostFirewall {
    /// The needs that this firewall blocks, each once and in order.
    ///
    /// A range is checked by its first and last address.
    func closed(among needs: [NeededTraffic.Need], through interface: String?) -> [NeededTraffic.Need] {
        var seen = Set<NeededTraffic.Need>()
        return needs.filter { need in
            // ufw has no rule for it, and needs none: Calico lets its own tunnels in through iptables.
            if program == .ufw, need.traffic == .ipip { return false }
            let isAdmitted = need.ways(besides: interface).allSatisfy { way in
                [need.source.first, need.source.last].allSatisfy { admits(need.traffic, from: $0, through: way) }
            }
            return seen.insert(need).inserted && !isAdmitted
        }
    }
}

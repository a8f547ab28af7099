import ClusterModel

/// The masters that could hold the VIP, in a cluster whose masters carry it without being load balancers, as with kube-vip.
struct VIPCarriers {
    private let vip: String
    /// The masters on which a program moves the VIP, or the holder if there is none.
    private let able: [HostName]
    private let unable: [HostName]
    private let hasKubeVIP: Bool

    /// Nil if load balancers or an external device carry the VIP, or if there is no other master to move it to.
    init?(_ cluster: Cluster, _ observations: [HostObservation]) {
        guard cluster.hosts(in: .loadBalancer).isEmpty, cluster.hosts(in: .master).count > 1 else { return nil }
        guard let vip = cluster.vip, let address = IPAddress(vip) else { return nil }
        let masters = observations.filter { $0.host.has(.master) }.compactMap { seen in
            seen.addresses.map { (name: seen.host.name, state: $0) }
        }
        // With BGP, the VIP is on the loopback of each master that announces it.
        let holders = masters.filter { _, state in
            state.holds(address) != nil || state.isMoved && !state.places(address).isEmpty
        }
        guard !holders.isEmpty else { return nil }
        let movers = masters.filter(\.state.isMoved).map(\.name)
        self.vip = vip
        hasKubeVIP = masters.contains { $0.state.mover?.name == "kube-vip" }
        able = movers.isEmpty ? holders.map(\.name) : movers
        unable = masters.map(\.name).filter { !movers.contains($0) }
    }

    private var remedy: String {
        hasKubeVIP
            ? "rollbook run load-balancers-configure copies kube-vip's static pod to a master that lacks it, and names one that fails"
            : "run kube-vip or keepalived on every master; kube-vip's static pod is a file in /etc/kubernetes/manifests of each"
    }

    var reliance: Reliance {
        Reliance(hosts: able, what: "no other master would take the VIP \(vip)", next: remedy)
    }

    var findings: [HealthFinding] {
        unable.map { master in
            let what = "it runs nothing that moves the VIP \(vip)"
            return HealthFinding(.wrong, .failover, on: master, what, next: remedy)
                .explained(by: .runtime, .kubelet, .apiServer)
        }
    }
}

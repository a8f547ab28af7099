package import ClusterModel
import RunEngine

extension ClusterLayout {
    /// The inventory's cluster with what the hosts know better; all steps of a plan work on this one.
    package var cluster: Cluster {
        var cluster = inventory.withTopology(topology)
        if topology == .stacked, isEtcdShared { cluster.isEtcdShared = true }
        guard inventory.vip == nil, inventory.hosts(in: .loadBalancer).isEmpty else { return cluster }
        if let kubeVIP, let address = IPAddress(kubeVIP.address) ?? addressOfEndpoint(named: kubeVIP.address),
            kubeVIP.port == inventory.loadBalancerPort
        {
            cluster.vip = address.description
        } else {
            cluster.endpoint = frontEndpoint
        }
        return cluster
    }

    /// kube-vip may have the endpoint's DNS name as its address.
    private func addressOfEndpoint(named name: String) -> IPAddress? {
        let addresses = masters.filter { $0.endpoint?.hostOfURL == name }.flatMap(\.endpointAddresses).uniqued
        return addresses.count == 1 ? IPAddress(addresses[0]) : nil
    }

    /// To kubeadm, a unit is an external etcd; a static pod may be one too, so `external` is never corrected.
    private var topology: EtcdTopology { etcd == .unitsOnMasters ? .external : inventory.topology }

    /// Where the inventory says something else than the hosts.
    package var contradictions: [String] {
        var found: [String] = []
        if topology != inventory.topology, let etcd {
            found.append(
                "etcd runs as \(etcd.rawValue), so Rollbook uses topology \(topology.rawValue), "
                    + "and not the inventory's \(inventory.topology.rawValue)"
            )
        }
        let hasOnlyMasters = inventory.etcdHosts.allSatisfy { $0.has(.master) }
        if etcd == .elsewhere, hasOnlyMasters {
            found.append(
                "the API servers use the etcd at \(etcdServers.listed), which the inventory lacks; "
                    + "list those hosts under etcd:, and set topology: external"
            )
        }
        if etcd == .podsOnMasters, !inventory.etcdHosts.contains(where: { $0.has(.master) }) {
            found.append("the masters have static pods of etcd, but the inventory lists only other hosts under etcd:")
        }
        if let vip = inventory.vip, let kubeVIP, IPAddress(kubeVIP.address) != nil,
            !IPAddress.areSame(vip, kubeVIP.address)
        {
            found.append("kube-vip holds \(kubeVIP.address), but cluster.vip of the inventory is \(vip)")
        }
        return found
    }
}

extension Cluster {
    /// The cluster with the VIP or the endpoint that its masters know, if the inventory names no way to the API.
    ///
    /// Only masters that have answered before are asked, so that no host is waited for twice.
    func findingFront(_ cache: FactCache) async -> Cluster {
        guard front == nil, hosts(in: .loadBalancer).isEmpty else { return self }
        var answering: [Host] = []
        for master in hosts(in: .master) where await cache.known(HostIdentity(), on: master.name) != nil {
            answering.append(master)
        }
        await cache.prefetch(ClusterLayout.facts(on: answering, in: self))
        let found = await ClusterLayout(of: answering, cache.reader(of: self)).cluster
        var cluster = self
        (cluster.vip, cluster.endpoint) = (found.vip, found.endpoint)
        return cluster
    }
}

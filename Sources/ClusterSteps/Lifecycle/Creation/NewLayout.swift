import ClusterModel
import RunEngine

/// Checks that a cluster can be created from an inventory; kubeadm finds most of these problems only minutes into `kubeadm init`.
struct NewLayout {
    let cluster: Cluster

    /// `hasEndpoint` is whether the operator has named the API.
    func requirePossible(hasEndpoint: Bool) throws {
        guard cluster.paths.kubernetes == ClusterPaths().kubernetes else {
            throw OperatorMessage.refusal(
                "kubeadm keeps its files in \(ClusterPaths().kubernetes)",
                next: "remove paths.kubernetes from the inventory"
            )
        }
        try requirePlaceOfEtcd()
        let hasOneAddress = cluster.vip != nil || cluster.hosts(in: .loadBalancer).count == 1 || hasEndpoint
        guard cluster.hosts(in: .master).count == 1 || hasOneAddress else {
            throw OperatorMessage.refusal(
                "several masters need one address",
                next: "set cluster.vip and loadBalancers in the inventory"
            )
        }
        try requireFittingRanges()
    }

    private func requirePlaceOfEtcd() throws {
        let isOnMasters = cluster.etcdHosts == cluster.hosts(in: .master)
        let isApart = !cluster.etcdHosts.contains(where: \.isNode)
        guard cluster.topology == .stacked ? !isOnMasters : !isApart else { return }
        throw OperatorMessage.refusal(
            "a new etcd runs on exactly the masters, or on hosts that are neither masters nor workers",
            next: "remove 'etcd' from the inventory; or list dedicated hosts there, with topology: external"
        )
    }

    private func requireFittingRanges() throws {
        let hosts = (cluster.nodes + cluster.etcdHosts).map { ("\($0.name)", $0.clusterAddress) }
        let addresses = (hosts + (cluster.vip.map { [("the VIP", $0)] } ?? [])).compactMap { name, text in
            IPAddress(text).map { (name: name, address: $0) }
        }
        guard let first = addresses.first else { return }
        let family = first.address.family
        if let other = addresses.first(where: { $0.address.family != family }) {
            throw OperatorMessage.refusal(
                "\(first.name) has \(first.address) and \(other.name) has \(other.address): IPv4 and IPv6 cannot be mixed",
                next: "give all of them a clusterAddress of one family"
            )
        }

        let (pods, services) = (try CIDR(cluster.podRange), try CIDR(cluster.serviceRange))
        let examples =
            family == .v4 ? "pods: 172.20.0.0/16, services: 172.21.0.0/16" : "pods: fd00:1::/56, services: fd00:2::/108"
        func refuse(_ event: String) -> OperatorMessage {
            .refusal(event, next: "set cluster.networks in the inventory, such as { \(examples) }")
        }
        for (name, range) in [("pod", pods), ("service", services)] {
            guard range.first.family == family else {
                throw refuse("the \(name) range \(range) is not of the family of \(first.name)'s \(first.address)")
            }
            if let inside = addresses.first(where: { range.contains($0.address) }) {
                throw refuse("\(inside.name) has \(inside.address), inside of the \(name) range \(range)")
            }
        }
        guard !pods.overlaps(services) else {
            throw refuse("the pod range \(pods) overlaps the service range \(services)")
        }

        // The limits are those of kubeadm's ValidatePodSubnetNodeMask and ValidateServiceSubnetSize.
        let serviceBits = family.width - services.prefixLength
        guard (4...20).contains(serviceBits) else {
            throw refuse(
                "the service range \(services) is not between /\(family.width - 20) and /\(family.width - 4)"
            )
        }
    }

    /// Each node gets a part of the pod range, whose size the controller manager's `flags` set.
    func requireRoomForNodes(flags: [String: String]) throws {
        guard flags["allocate-node-cidrs"] != "false" else { return }
        let pods = try CIDR(cluster.podRange)
        let isIPv4 = pods.first.family == .v4
        let given = flags["node-cidr-mask-size"] ?? flags["node-cidr-mask-size-ipv\(isIPv4 ? 4 : 6)"]
        let mask = given.flatMap { Int($0) } ?? (isIPv4 ? 24 : 64)
        let bits = mask - pods.prefixLength
        guard !(0...16).contains(bits) || 1 << bits < cluster.nodes.count else { return }
        throw OperatorMessage.refusal(
            "each of \(cluster.nodes.count) nodes needs a /\(mask) of the pod range, "
                + "and \(pods) is too \(bits > 16 ? "large" : "small") for that",
            next: "set cluster.networks.pods in the inventory to a /\(max(0, mask - 8))"
        )
    }
}

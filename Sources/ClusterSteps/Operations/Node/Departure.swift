import ClusterModel
import RunEngine

/// What else the cluster would lose if a working node were removed.
struct Departure {
    let host: Host
    let membership: Membership
    let facts: any FactReader

    /// Refuses to remove the host through which kubelets and kube-proxy reach the API, because they would never find the API again.
    ///
    /// Each node may have a proxy or a line in /etc/hosts of its own, so this is a guess.
    ///
    /// - Returns: the warning, if the operator has ignored it.
    func requireOtherEndpoint() async throws -> String? {
        let api = membership.api
        let configured = BlockYAML(try await ConfigMapText.kubeadm(api).read(facts))["controlPlaneEndpoint"] ?? ""
        let endpoint = configured.hostOfURL
        guard host.has(.master), !endpoint.isEmpty else { return nil }
        // A load balancer on the same host stays, and so does a VIP's address.
        let cluster = facts.cluster
        let isOfProxy =
            cluster.loadBalancerPort != cluster.apiPort && configured.hasSuffix(":\(cluster.loadBalancerPort)")
        if host.has(.loadBalancer), isOfProxy { return nil }
        let lookup = EndpointAddress(command: RemoteCommand(Script.endpointAddress, [endpoint]))
        let addresses = try await IPAddress(endpoint) == nil ? facts.read(lookup, on: api.master.name) : [endpoint]
        guard host.isCalled(endpoint) || addresses.contains(where: host.hasAddress) else { return nil }
        return try facts.ignored.warning(
            orRefusal: .apiEndpoint,
            "the cluster's endpoint \(configured) leads to \(host.name), so other nodes would lose the API",
            next: IPAddress(endpoint) == nil
                ? "first make \(endpoint) resolve to a load balancer or another master, on every node"
                : "first move controlPlaneEndpoint, and every kubeconfig, to a load balancer or another master"
        )
    }

    /// The PVCs whose only copy of the data is on this node.
    func strandedClaims() async throws -> [String] {
        guard let node = membership.node else { return [] }
        let volumes = try await facts.read(LocalVolumes(membership.api), on: membership.api.master.name)
        return volumes.filter { $0.nodes == [node.name] }.map(\.claim).sorted()
    }
}

extension Cluster {
    /// Refuses a host with a member of an external etcd, because no step here would remove that member from the member list.
    func requireNoExternalMember(on host: Host) throws(OperatorMessage) {
        guard topology == .external, host.has(.etcd) else { return }
        throw OperatorMessage.refusal(
            "\(host.name) also runs a member of the external etcd, whose files a reset would delete",
            next: "first move that member to another host, and remove \(host.name) from 'etcd' in the inventory"
        )
    }
}

import ClusterModel
import RunEngine

/// What the cluster would lose with a node that still works, besides the node.
struct Departure {
    let host: Host
    let membership: Membership
    let facts: any FactReader

    /// Refuses to take away the address at which kubelets and kube-proxy know the API: they would never find it again.
    func requireOtherEndpoint() async throws {
        let api = membership.api
        let configured = BlockYAML(try await ConfigMapText.kubeadm(api).read(facts))["controlPlaneEndpoint"] ?? ""
        let endpoint = configured.hostOfURL
        guard host.has(.master), !endpoint.isEmpty else { return }
        // A load balancer on the same host stays, and so does a VIP's address.
        let cluster = facts.cluster
        let isOfProxy =
            cluster.loadBalancerPort != cluster.apiPort && configured.hasSuffix(":\(cluster.loadBalancerPort)")
        if host.has(.loadBalancer), isOfProxy { return }
        let lookup = EndpointAddress(command: RemoteCommand(Script.endpointAddress, [endpoint]))
        let addresses = try await IPAddress(endpoint) == nil ? facts.read(lookup, on: api.master.name) : [endpoint]
        guard host.isCalled(endpoint) || addresses.contains(where: host.hasAddress) else { return }
        throw OperatorMessage.refusal(
            "the cluster's endpoint \(configured) leads to \(host.name), so other nodes would lose the API",
            next: IPAddress(endpoint) == nil
                ? "first make \(endpoint) resolve to a load balancer or another master, on every node"
                : "first move controlPlaneEndpoint, and every kubeconfig, to a load balancer or another master"
        )
    }

    /// The claims whose only copy of the data is on this node.
    func strandedClaims() async throws -> [String] {
        guard let node = membership.node else { return [] }
        let volumes = try await facts.read(LocalVolumes(membership.api), on: membership.api.master.name)
        return volumes.filter { $0.nodes == [node.name] }.map(\.claim).sorted()
    }
}

extension Cluster {
    /// Refuses a host with a member of an etcd that Kubernetes does not run: no step here would take it off the member list.
    func requireNoExternalMember(on host: Host) throws(OperatorMessage) {
        guard topology == .external, host.has(.etcd) else { return }
        throw OperatorMessage.refusal(
            "\(host.name) also runs a member of the external etcd, whose files a reset would delete",
            next: "first move that member to another host, and take \(host.name) out of 'etcd' in the inventory"
        )
    }
}

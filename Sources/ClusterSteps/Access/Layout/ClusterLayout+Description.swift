package import ClusterModel
package import RunEngine

extension ClusterLayout {
    /// One line of `rollbook describe`.
    package struct Part: Sendable, Hashable {
        /// The permanent name in JSON.
        package let key: String
        package let title: String
        /// Nil if no host that was read says.
        package let text: String?
    }

    /// Reads the masters, the etcd hosts and the first workers, and returns why some of them could not be read.
    package static func described(
        _ cluster: Cluster,
        _ cache: FactCache
    ) async -> (layout: ClusterLayout, unread: [OperatorMessage]) {
        let hosts = (cluster.hosts(in: .master) + cluster.etcdHosts + cluster.hosts(in: .worker).prefix(2)).uniqued
        await cache.prefetch(facts(on: hosts, in: cluster))
        let reader = cache.reader(of: cluster)
        var unread: [OperatorMessage] = []
        for host in hosts {
            guard case .couldNotLook(let why) = await reader.look(at: NodeLayout(cluster.paths), on: host.name) else {
                continue
            }
            unread.append(why.completed(place: host.name.text))
        }
        return (await ClusterLayout(of: hosts, reader), unread)
    }

    /// Whether a master was read that has a control plane.
    package var isKnown: Bool { !masters.isEmpty || otherControlPlane != nil }

    package var parts: [Part] {
        let plugins = seen.compactMap(\.layout.networkPlugin).uniqued
        return [
            Part(key: "installer", title: "made by", text: maker),
            Part(key: "binaries", title: "binaries", text: byKubelet(Self.origin)),
            Part(key: "kubelet", title: "kubelet reads", text: byKubelet(Self.files)),
            Part(key: "etcd", title: "etcd", text: etcd.map { "\($0.rawValue); \(etcdClients)" }),
            Part(key: "certificates", title: "CA", text: authority),
            Part(key: "clients", title: "API for clients", text: wayOfClients),
            Part(key: "workers", title: "API for workers", text: wayOfWorkers),
            Part(key: "network", title: "CNI plugin", text: plugins.isEmpty ? nil : plugins.listed),
            Part(key: "services", title: "Services", text: services),
        ]
    }

    private var maker: String? { otherControlPlane ?? installer?.rawValue ?? (masters.isEmpty ? nil : "kubeadm") }

    private static func origin(of kubelet: NodeLayout.Kubelet) -> String {
        kubelet.isPackaged ? "packages" : "no packages: \(kubelet.program)"
    }

    private static func files(of kubelet: NodeLayout.Kubelet) -> String {
        let environment = kubelet.flagFiles.filter { !$0.hasSuffix(".service") && !$0.contains(".service.d/") }
        return (kubelet.configuration + environment).listed
    }

    /// One text if all nodes agree; otherwise each text with its nodes.
    private func byKubelet(_ describe: (NodeLayout.Kubelet) -> String) -> String? {
        let all = kubelets.map { (name: $0.host.name.text, text: describe($0.kubelet)) }
        let texts = all.map(\.text).uniqued
        guard texts.count > 1 else { return texts.first }
        return texts.map { text in "\(text) on \(all.filter { $0.text == text }.map(\.name).listed)" }
            .joined(separator: "; ")
    }

    private var etcdClients: String {
        isEtcdShared ? "each API server uses several members" : "each API server uses one member"
    }

    private var authority: String? {
        guard !masters.isEmpty else { return nil }
        return masters.contains { $0.hasCAKey == true }
            ? "its key is on the masters" : "external: renew certificates with certificates-request"
    }

    private var wayOfClients: String? {
        guard !masters.isEmpty else { return nil }
        let balancers = inventory.hosts(in: .loadBalancer).map(\.name.text)
        if !balancers.isEmpty { return (inventory.vip.map { "VIP \($0) on " } ?? "") + balancers.listed }
        if let kubeVIP { return "kube-vip at \(kubeVIP.address)" }
        guard let front = inventory.vip ?? frontEndpoint else { return "directly to a master; there is no VIP" }
        return "\(front), which is not in the inventory; only a hook can drain it"
    }

    private var wayOfWorkers: String? {
        if let workerProxy { return "a proxy on each worker, \(workerProxy)" }
        let servers = kubelets.filter { !$0.host.has(.master) }.map(\.kubelet.server).uniqued
        return servers.isEmpty ? nil : servers.listed
    }

    private var services: String? {
        guard !kubelets.isEmpty else { return nil }
        return seen.contains { $0.layout.runsKubeProxy } ? "kube-proxy" : "no kube-proxy runs"
    }
}

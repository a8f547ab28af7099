import ClusterModel
import RunEngine

/// The annotation in which kubeadm notes a Node's container runtime when the host joins.
///
/// A kubelet that registers again does not set it, and up to 1.33, `kubeadm upgrade node` fails without it.
enum SocketAnnotation {
    static let key = "kubeadm.alpha.kubernetes.io/cri-socket"
    private static let lastMinor = 33

    /// Annotates the Nodes of these hosts, and returns a note about those that have not registered in time.
    ///
    /// A host without a configured kubelet has never joined. A worker that is down must not hold up a restore.
    static func restore(on hosts: [Host], through api: KubernetesAPI, _ context: StepContext) async throws -> String? {
        let facts = await context.freshFacts(readingAhead: hosts.map { FactRequest(ContainerRuntime(), on: $0.name) })
        var sockets: [Host: String] = [:]
        var missed: [Host] = []
        for host in hosts {
            guard case .seen(let runtime) = await facts.look(at: ContainerRuntime(), on: host.name) else {
                missed.append(host)
                continue
            }
            if let version = runtime.kubelet, version.minor <= lastMinor { sockets[host] = runtime.endpoint }
        }
        var waiting = hosts.filter { sockets[$0] != nil }
        try await context.linger(upTo: .minutes(1)) {
            guard !waiting.isEmpty else { return nil }
            let nodes = try await context.freshFacts().read(ClusterNodes(api), on: api.master.name)
            for host in waiting {
                guard let node = nodes.node(of: host), let socket = sockets[host] else { continue }
                try await api.kubectl(
                    ["annotate", "node", node.name, "--overwrite", "\(key)=unix://\(socket)"],
                    in: context
                )
                waiting.removeAll { $0 == host }
            }
            return waiting.first.map { "\($0.name) has no Node yet" }
        }
        let names = (missed + waiting).map(\.name.text)
        guard !names.isEmpty else { return nil }
        return "before an upgrade of \(names.listed) from 1.\(lastMinor) or older, "
            + "run kubectl annotate node NAME \(key)=unix://PATH_OF_THE_RUNTIME_SOCKET"
    }
}

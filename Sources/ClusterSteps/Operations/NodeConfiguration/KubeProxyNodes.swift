import ClusterModel
import RunEngine

/// The nodes that have a pod of kube-proxy.
struct KubeProxyNodes {
    /// The nodes on which kube-proxy is restarted: the inventory's workers first, the masters last.
    let names: [String]
    /// Those of `names` that are in the inventory.
    let hosts: [String: Host]
    /// Nodes that are excluded from the run, or not Ready, so that their old pod would never terminate.
    let skipped: [String]
    let notReady: Set<String>

    init(_ api: KubernetesAPI, _ context: StepContext) async throws {
        let seen = try await context.freshFacts().read(ClusterNodes(api), on: api.master.name)
        var known: [String: Host] = [:]
        for host in context.cluster.nodes {
            if let node = seen.node(of: host) { known[node.name] = host }
        }
        let ready = Set(seen.nodes.filter(\.isReady).map(\.name))
        let all = Set(try await KubeProxyPod.all(api, context).map(\.node)).subtracting([""])
        let taken = all.filter { name in
            ready.contains(name) && !context.target.without.contains { $0 == known[name]?.name }
        }
        func rank(_ name: String) -> Int { known[name].map { $0.has(.master) ? 2 : 0 } ?? 1 }
        names = taken.sorted { (rank($0), $0) < (rank($1), $1) }
        hosts = known.filter { taken.contains($0.key) }
        notReady = all.subtracting(ready)
        skipped = all.subtracting(taken).sorted()
        guard !names.isEmpty else {
            throw OperatorMessage.refusal(
                "no Ready node has a pod of kube-proxy, so its settings cannot be verified",
                next: "kubectl -n kube-system get pods --selector=k8s-app=kube-proxy -o wide"
            )
        }
    }

    /// One of these nodes first, then a fifth of all at a time.
    func batches(of nodes: [String]) -> [[String]] {
        let size = max(1, names.count / 5)
        let rest = stride(from: 1, to: nodes.count, by: size).map { Array(nodes.dropFirst($0).prefix(size)) }
        return nodes.prefix(1).map { [$0] } + rest
    }
}

import ClusterModel
import RunEngine

extension DrainOutlook {
    /// Whether one list of all pods costs less than a list for each of so many nodes.
    static func readsAllPods(for drained: Int, among nodes: ClusterNodes.Value) -> Bool {
        drained * 10 >= nodes.nodes.count
    }

    /// The outlook of one node, when `drained` nodes are judged on the same facts; nil if it is the only one.
    static func read(
        _ node: String,
        oneOf drained: Int?,
        _ api: KubernetesAPI,
        _ facts: any FactReader
    ) async throws -> DrainOutlook {
        let master = api.master.name
        if let drained, readsAllPods(for: drained, among: try await facts.read(ClusterNodes(api), on: master)) {
            let all = try await facts.read(ClusterPods(api), on: master)
            return DrainOutlook(
                all.pods(on: node),
                try await facts.read(ClusterWorkloads(api), on: master),
                among: all.pods
            )
        }
        let pods = try await facts.read(ClusterPods(api, on: node), on: master).pods(on: node)
        guard !pods.isEmpty else { return DrainOutlook([]) }
        // Several nodes share one list of workloads.
        let namespaces = drained ?? 1 > 1 ? [] : Set(pods.map(\.namespace))
        let workloads = try await facts.read(ClusterWorkloads(api, in: namespaces), on: master)
        // Pods of other nodes matter only where a PodDisruptionBudget blocks.
        var others: [PodEntry] = []
        for namespace in DrainOutlook(pods, workloads).held.map(\.budget.namespace).uniqued {
            others += try await facts.read(ClusterPods(api, in: namespace), on: master).pods
        }
        return DrainOutlook(pods, workloads, among: others)
    }
}

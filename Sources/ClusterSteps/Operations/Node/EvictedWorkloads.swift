import ClusterModel
import RunEngine

/// The workloads that lose pods to a run, such as ReplicaSets, with the number of ready replicas that they had before.
struct EvictedWorkloads {
    private var ready: [WorkloadName: Int] = [:]

    var count: Int { ready.count }
    var namespaces: Set<String> { Set(ready.keys.map(\.namespace)) }

    /// `results` of `node.cordon` and `node.drain`.
    ///
    /// The cordon records the workloads too, because an interrupted drain no longer knows what it evicted.
    ///
    /// - Throws: if an output belongs to neither of these steps.
    init(_ results: [StepResult]) throws {
        struct Output: Decodable { let workloads: [WorkloadEntry]? }
        for result in results where result.output != .null {
            for entry in try result.output.decode(Output.self).workloads ?? [] {
                ready[entry.workload] = max(ready[entry.workload] ?? 0, entry.ready)
            }
        }
    }

    /// The current state of the workloads whose pods a drain of the node would evict.
    static func now(on node: String, _ facts: any FactReader, _ api: KubernetesAPI) async throws -> [WorkloadEntry] {
        let pods = try await facts.read(ClusterPods(api, on: node), on: api.master.name).pods(on: node)
        let owners = Set(DrainOutlook(pods).evicted.compactMap(\.owner))
        guard !owners.isEmpty else { return [] }
        return try await facts.read(ClusterWorkloads(api, in: Set(owners.map(\.namespace))), on: api.master.name)
            .workloads
            .filter { owners.contains($0.workload) }
    }

    /// The workloads that the earlier cordon step recorded; read again only if it did not, because a large list takes seconds.
    static func noted(
        _ context: StepContext,
        on node: String,
        _ facts: any FactReader,
        _ api: KubernetesAPI
    ) async throws -> [WorkloadEntry] {
        let cordon = try context.results(of: CordonNode.kind).last {
            $0.host == context.target.name && $0.output != .null
        }
        if let workloads = try cordon?.output.decode(CordonNode.Output.self).workloads { return workloads }
        return try await now(on: node, facts, api)
    }

    /// The workloads that have not recovered, and the ready replicas that they need: as many as before, or fewer if scaled down.
    func lacking(_ now: [WorkloadEntry]) -> [(entry: WorkloadEntry, needed: Int)] {
        now.compactMap { entry in
            let needed = min(ready[entry.workload] ?? 0, entry.desired)
            return entry.ready < needed ? (entry, needed) : nil
        }
        .sorted { $0.entry.workload < $1.entry.workload }
    }
}

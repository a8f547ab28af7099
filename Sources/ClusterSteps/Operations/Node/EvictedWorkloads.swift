import ClusterModel
import RunEngine

/// What a run takes off nodes and has to bring back elsewhere: ReplicaSets and their like, with the ready replicas they had before.
struct EvictedWorkloads {
    private var ready: [WorkloadName: Int] = [:]

    var count: Int { ready.count }

    /// `results` of `node.cordon` and `node.drain`.
    ///
    /// The cordon notes them as well, for a drain that was cut off does not know any more what it has evicted.
    ///
    /// - Throws: when an output is none of theirs.
    init(_ results: [StepResult]) throws {
        struct Output: Decodable { let workloads: [WorkloadEntry]? }
        for result in results where result.output != .null {
            for entry in try result.output.decode(Output.self).workloads ?? [] {
                ready[entry.workload] = max(ready[entry.workload] ?? 0, entry.ready)
            }
        }
    }

    /// What makes the pods again that would have to leave a node, as it is now.
    static func now(on node: String, _ facts: any FactReader, _ api: KubernetesAPI) async throws -> [WorkloadEntry] {
        let pods = try await facts.read(ClusterPods(api, on: node), on: api.master.name).pods(on: node)
        let owners = Set(DrainOutlook(pods).evicted.compactMap(\.owner))
        guard !owners.isEmpty else { return [] }
        return try await facts.read(ClusterWorkloads(api), on: api.master.name).workloads
            .filter { owners.contains($0.workload) }
    }

    /// The same as the cordon before this step has noted it; read only where it has not, for the list of a large cluster takes seconds.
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

    /// Those that are not back, and how many ready replicas they need: as many as before, or fewer where fewer are wanted by now.
    func lacking(_ now: [WorkloadEntry]) -> [(entry: WorkloadEntry, needed: Int)] {
        now.compactMap { entry in
            let needed = min(ready[entry.workload] ?? 0, entry.desired)
            return entry.ready < needed ? (entry, needed) : nil
        }
        .sorted { $0.entry.workload < $1.entry.workload }
    }
}

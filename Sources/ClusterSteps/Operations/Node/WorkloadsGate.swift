import ClusterModel
import RunEngine

/// `kubernetes.workloads`: what this run evicted runs again elsewhere.
///
/// The gate is meant to run after a batch. Workloads that were already broken, that others are rolling out, or that quotas or admission
/// block only cause a warning, because waiting for this run would not fix them. It looks at the namespaces of the evicted pods.
///
/// The comparison of health asks more, and knows whose fault a missing pod is. So the gate decides only where that does not run.
struct WorkloadsGate: Gate {
    static let kind = "kubernetes.workloads"
    static let summary = "Workloads that lost pods to this run have as many ready replicas as before"

    func facts(in cluster: Cluster) -> [FactRequest] { KubernetesAPI.facts(in: cluster) }

    func evaluate(_ facts: any FactReader) async throws -> GateVerdict {
        try await evaluate(facts, on: GateOccasion())
    }

    func evaluate(_ facts: any FactReader, on occasion: GateOccasion) async throws -> GateVerdict {
        if occasion.comparesApplications { return .open(detail: "the gate health waits for the pods", remarks: []) }
        let evicted = try EvictedWorkloads(try occasion.results(of: CordonNode.kind, DrainNode.kind))
        let api = try await KubernetesAPI.chosen(facts)
        if evicted.count == 0, occasion.batch != nil {
            return .open(detail: "no workload lost pods to this run", remarks: [])
        }
        let now = try await facts.read(ClusterWorkloads(api, in: evicted.namespaces), on: api.master.name).workloads
        let excused = try Self.evictedFromLaterNodes(occasion).lacking(now).map(\.entry.workload)
        let lacking = evicted.lacking(now).filter { !excused.contains($0.entry.workload) }
        guard lacking.isEmpty else {
            var pods: [PodEntry] = []
            for namespace in lacking.prefix(Self.mostListed).map(\.entry.workload.namespace).uniqued {
                pods += try await facts.read(ClusterPods(api, in: namespace), on: api.master.name).pods
            }
            return .closed(
                OperatorMessage(
                    .refused,
                    Self.list(lacking.map { "\($0.entry) \(Self.reason($0.entry, pods))" }),
                    next: "kubectl get pods -A --field-selector status.phase=Pending"
                )
            )
        }
        let others = now.filter { $0.ready < $0.desired }.sorted { $0.workload < $1.workload }
        return .open(
            detail: "all \(evicted.count) workloads that lost pods to this run have them again",
            remarks: others.isEmpty
                ? [] : ["short of replicas, but not by this run: \(Self.list(others.map(\.description)))"]
        )
    }

    /// A resumed run asks about a finished batch while a later node is still drained.
    ///
    /// That node's pods may have no other place to run, so waiting for them would keep the node cordoned forever.
    private static func evictedFromLaterNodes(_ occasion: GateOccasion) throws -> EvictedWorkloads {
        let results = try occasion.results(of: CordonNode.kind, DrainNode.kind, UncordonNode.kind)
        guard let batch = occasion.batch,
            let last = results.lastIndex(where: { batch.contains($0.host) && $0.kind == UncordonNode.kind })
        else { return try EvictedWorkloads([]) }
        let later = results[(last + 1)...]
        let areBack = later.filter { $0.kind == UncordonNode.kind && $0.succeeded }.map(\.host)
        return try EvictedWorkloads(later.filter { $0.kind != UncordonNode.kind && !areBack.contains($0.host) })
    }

    /// What its first pod that is not ready waits for.
    private static func reason(_ entry: WorkloadEntry, _ pods: [PodEntry]) -> String {
        guard let pod = pods.first(where: { $0.owner == entry.workload && !$0.isReady && !$0.isFinished }) else {
            return "(no pod is created: kubectl -n \(entry.workload.namespace) get events)"
        }
        let state = pod.waiting.isEmpty ? pod.phase : pod.waiting
        return "(\(pod.name) \(state)\(pod.node.isEmpty ? ", on no node" : ""))"
    }

    private static let mostListed = 5

    static func list(_ texts: [String]) -> String {
        texts.prefix(mostListed).joined(separator: "; ")
            + (texts.count > mostListed ? " and \(texts.count - mostListed) more" : "")
    }
}

extension WorkloadEntry: CustomStringConvertible {
    /// `ReplicaSet demo/web has 1 of 2 replicas ready`.
    var description: String { "\(workload) has \(ready) of \(desired) replicas ready" }
}

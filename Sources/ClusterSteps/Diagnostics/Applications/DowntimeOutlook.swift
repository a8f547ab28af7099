import ClusterModel
import RunEngine

/// Follows the ready pods through the batches of a plan, to find the applications that will have none for a while.
///
/// The scheduler's choice among several nodes is not known, so a pod that has one is not followed any further.
struct DowntimeOutlook {
    /// The nodes that stop their pods at the same time.
    struct Batch {
        var drained: Set<String> = []
        var rebooted: Set<String> = []
    }

    private struct Replica {
        let pod: PodEntry
        /// Nil once the scheduler has had a choice.
        var node: String?
    }

    private let state: ApplicationState
    private let hosts: [String: HostName]
    private let tiedClaims: Set<String>
    private let evicted: Set<String>
    private var capacities: [String: NodeCapacities.Capacity]
    /// Replicas share their placement, and so the search through all nodes.
    private var allowedNodes: [PodPlacement: [String]] = [:]

    /// A node whose pods are not among `pods` counts as empty.
    init(
        _ state: ApplicationState,
        hosts: [String: HostName],
        pods: [PodEntry],
        capacities: [String: NodeCapacities.Capacity],
        volumes: [LocalVolumes.Volume]
    ) {
        self.state = state
        self.hosts = hosts
        self.capacities = capacities
        tiedClaims = Set(volumes.filter { $0.nodes.count == 1 }.map(\.claim))
        evicted = Set(DrainOutlook(pods.filter { hosts[$0.node] != nil }).evicted.map(\.id))
        for pod in pods where !pod.isFinished { self.capacities[pod.node]?.free.add(pod.needs.requests, times: -1) }
    }

    mutating func applications(in batches: [Batch]) -> [DowntimeForecast.Application] {
        var replicas = state.readyPods(on: Set(hosts.keys)).mapValues { $0.map { Replica(pod: $0, node: $0.node) } }
        let names = replicas.keys.sorted()
        var found: [WorkloadName: DowntimeForecast.Application] = [:]
        for batch in batches {
            for name in names {
                guard var own = replicas[name], found[name] == nil, !own[0].pod.isMirror else { continue }
                let places = own.compactMap { $0.node.flatMap { hosts[$0] } }.uniqued.sorted()
                let fates = own.indices.compactMap { stop(replica: $0, of: &own, in: batch) }
                replicas[name] = own
                guard fates.count >= max(own.count, state.readyCount(ofApplication: name)) else { continue }
                // The drain then waits for a ready pod.
                let isProtected = state.budgets.contains { budget in
                    budget.desired > 0 && own.contains { budget.covers($0.pod) }
                }
                if isProtected, fates.contains(where: { $0 != .reboot }) { continue }
                let reason = fates.contains(.oneReplica) && own.count > 1 ? .oneBatch : fates[0]
                found[name] = .init(kind: name.kind, name: name.id, reason: reason, hosts: places)
            }
        }
        return DowntimeForecast.Reason.allCases.flatMap { reason in
            names.compactMap { found[$0] }.filter { $0.reason == reason }
        }
    }

    /// Moves a replica if the batch evicts it; returns why it is down meanwhile, or nil if the batch leaves it alone.
    private mutating func stop(
        replica index: Int,
        of replicas: inout [Replica],
        in batch: Batch
    ) -> DowntimeForecast.Reason? {
        guard let node = replicas[index].node else { return nil }
        let pod = replicas[index].pod
        guard batch.drained.contains(node), evicted.contains(pod.id) else {
            return batch.rebooted.contains(node) ? .reboot : nil
        }
        guard pod.owner != nil else { return .unmanaged }
        if pod.needs.claims.split(separator: " ").contains(where: { tiedClaims.contains("\(pod.namespace)/\($0)") }) {
            return .volume
        }

        let taken = batch.drained.union(pod.needs.isSpread ? replicas.compactMap(\.node) : [])
        let allowed = nodes(allowedBy: pod.needs).lazy.filter { !taken.contains($0) }
        guard !allowed.isEmpty else {
            return pod.needs.selector.isEmpty && pod.needs.affinity.isEmpty ? .noRoom : .selector
        }
        let requests = pod.needs.requests
        let roomy = Array(allowed.filter { [capacities] in capacities[$0]?.free.covers(requests) ?? true }.prefix(2))
        guard let target = roomy.first else { return .noRoom }
        capacities[node]?.free.add(requests, times: 1)
        capacities[target]?.free.add(requests, times: -1)
        replicas[index].node = roomy.count == 1 ? target : nil
        return .oneReplica
    }

    private mutating func nodes(allowedBy placement: PodPlacement) -> [String] {
        let rules = PodPlacement(
            selector: placement.selector,
            affinity: placement.affinity,
            tolerations: placement.tolerations
        )
        if let known = allowedNodes[rules] { return known }
        let allowed = state.nodes.nodes.filter { node in
            node.isReady && !node.isCordoned
                && rules.allows(labels: capacities[node.name]?.labels ?? [:], taints: node.taints)
        }
        allowedNodes[rules] = allowed.map(\.name)
        return allowed.map(\.name)
    }
}

extension PodEntry {
    fileprivate var needs: PodPlacement { placement ?? PodPlacement() }
}

import ClusterModel

/// Predicts what a drain does to a node's pods, by the rules of `kubectl drain`, without side effects.
///
/// From the filters in kubectl's package `drain`: DaemonSet pods and mirror pods stay, and finished pods can always be evicted. A pod with
/// an `emptyDir` or without a controller (its DaemonSet may be deleted) is evicted only if that was allowed. From the eviction API: it
/// refuses a pod that several PodDisruptionBudgets cover, and ignores them for a pending or terminating pod.
struct DrainOutlook: Sendable {
    /// What would be evicted, in order of namespace and name.
    let evicted: [PodEntry]
    /// The evicted pods that nothing recreates.
    let unmanaged: [PodEntry]
    /// The evicted pods whose local data is lost.
    let local: [PodEntry]
    /// The PodDisruptionBudgets that block evictions now, each with the pods that it blocks.
    let held: [(budget: DisruptionBudget, pods: [PodEntry])]
    /// The pods that several PodDisruptionBudgets cover, so that their eviction is never allowed.
    let contested: [(pod: PodEntry, budgets: [DisruptionBudget])]

    /// `workloads` has the PodDisruptionBudgets and DaemonSets; without it, the prediction uses only the pods.
    init(_ pods: [PodEntry], _ workloads: ClusterWorkloads.Value? = nil) {
        let daemonSets = workloads?.daemonSets.map(Set.init)
        func isOrphan(_ pod: PodEntry) -> Bool {
            guard let owner = pod.owner, owner.kind == "DaemonSet", let daemonSets else { return false }
            return !daemonSets.contains(owner)
        }
        let leaving = pods.filter { pod in
            !pod.isMirror && (pod.owner?.kind != "DaemonSet" || pod.isFinished || isOrphan(pod))
        }
        .sorted { $0.id < $1.id }
        evicted = leaving
        unmanaged = leaving.filter { ($0.owner == nil || isOrphan($0)) && !$0.isFinished }
        local = leaving.filter { $0.hasLocalData && !$0.isFinished }
        let guarded = leaving.filter { !$0.isFinished && !$0.isTerminating && $0.phase != "Pending" }
        let budgets = workloads?.budgets ?? []
        held = budgets.filter { $0.allowed == 0 }.compactMap { budget in
            let covered = guarded.filter(budget.covers)
            return covered.isEmpty ? nil : (budget, covered)
        }
        contested = guarded.compactMap { pod in
            let covering = budgets.filter { $0.covers(pod) }
            return covering.count > 1 ? (pod, covering) : nil
        }
    }

    /// PodDisruptionBudgets that will never allow the eviction, however long the drain waits.
    ///
    /// This excludes those of Kubernetes operators, which allow the eviction once they have moved the data. Longhorn deletes its
    /// PodDisruptionBudget once no volume is attached; Strimzi and KubeVirt deny the eviction and move the broker or VM themselves.
    var heldForGood: [(budget: DisruptionBudget, pods: [PodEntry])] {
        held.filter {
            $0.budget.isExhaustedForGood && $0.budget.owner == nil && !$0.pods.contains(where: \.isOfOperator)
        }
    }

    /// Why a drain is bound to fail, or nil.
    func obstacle(deleteLocalData: Bool, allowUnmanaged: Bool) -> OperatorMessage? {
        if !local.isEmpty, !deleteLocalData {
            return OperatorMessage(
                .refused,
                "pods would lose the data in their emptyDir volumes: \(Self.list(local))",
                state: "Nothing was changed",
                next: "if that data may be lost, add --delete-emptydir-data (in a step: deleteLocalData: true)"
            )
        }
        if !unmanaged.isEmpty, !allowUnmanaged {
            return OperatorMessage(
                .refused,
                "these pods have no controller and would not be recreated: \(Self.list(unmanaged))",
                state: "Nothing was changed",
                next: "delete them, or if they may be lost, add --allow-unmanaged (in a step: allowUnmanaged: true)"
            )
        }
        if let (pod, budgets) = contested.first {
            return OperatorMessage(
                .refused,
                "\(Self.list(contested.map(\.pod))) cannot be evicted: several PodDisruptionBudgets cover \(pod.id), "
                    + budgets.map(\.id).joined(separator: " and "),
                state: "Nothing was changed",
                next: "keep only one of them: kubectl -n \(pod.namespace) delete pdb \(budgets.last?.name ?? "")"
            )
        }
        guard let first = heldForGood.first else { return nil }
        return OperatorMessage(
            .refused,
            "\(Self.list(first.pods)) cannot be evicted: PodDisruptionBudget \(first.budget.words)",
            state: "Nothing was changed",
            next: "add replicas, or relax the PodDisruptionBudget: kubectl -n \(first.budget.namespace) "
                + "edit pdb \(first.budget.name)"
        )
    }

    /// What the plan says, in one line.
    var summary: String {
        guard !evicted.isEmpty else { return "no pods to evict" }
        return "evict \(counted(evicted.count, "pod")): \(Self.list(evicted))"
    }

    /// Warnings about what the drain loses, and what delays it.
    var remarks: [String] {
        var remarks: [String] = []
        if !unmanaged.isEmpty { remarks.append("not recreated: \(Self.list(unmanaged))") }
        if !local.isEmpty { remarks.append("local data is lost in: \(Self.list(local))") }
        return remarks + held.map { budget, _ in "waits for PodDisruptionBudget \(budget.words)" }
    }

    /// `a/b, c/d and 3 more`: ten at most.
    static func list(_ pods: [PodEntry]) -> String {
        let shown = pods.prefix(10).map(\.id).joined(separator: ", ")
        return pods.count > 10 ? "\(shown) and \(pods.count - 10) more" : shown
    }

    /// Why pods are still there: first the blocked pods by PodDisruptionBudget, then terminating pods, then the rest.
    var culprits: String {
        var named: Set<String> = []
        var parts: [String] = []
        for (budget, pods) in held {
            named.formUnion(pods.map(\.id))
            parts.append("\(Self.list(pods)) (PodDisruptionBudget \(budget.words))")
        }
        let dying = evicted.filter { $0.isTerminating && !named.contains($0.id) }
        if !dying.isEmpty { parts.append("\(Self.list(dying)) (still terminating)") }
        let rest = evicted.filter { !$0.isTerminating && !named.contains($0.id) }
        if !rest.isEmpty { parts.append(Self.list(rest)) }
        return parts.joined(separator: "; ")
    }
}

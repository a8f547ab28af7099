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
    /// The pods of all nodes, at least in the namespaces of `held`.
    private let all: [PodEntry]

    /// `workloads` has the PodDisruptionBudgets and DaemonSets; without it, the prediction uses only the pods.
    init(_ pods: [PodEntry], _ workloads: ClusterWorkloads.Value? = nil, among all: [PodEntry] = []) {
        self.all = all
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

    /// PodDisruptionBudgets that do not seem to allow the eviction, however long the drain waits.
    ///
    /// This excludes those of Kubernetes operators, which allow the eviction once they have moved the data. Longhorn deletes its
    /// PodDisruptionBudget once no volume is attached; Strimzi and KubeVirt deny the eviction and move the broker or VM themselves.
    private var heldForGood: [(budget: DisruptionBudget, pods: [PodEntry])] {
        held.filter { budget, pods in
            guard budget.isExhaustedForGood, budget.owner == nil else { return false }
            return !pods.contains { $0.isOfOperator || isSelectedByRole($0, budget) }
        }
    }

    /// Kubernetes gives these labels to each pod of a StatefulSet, and no operator moves them to another pod.
    private static let ownLabels = [
        "statefulset.kubernetes.io/pod-name", "apps.kubernetes.io/pod-index", "controller-revision-hash",
    ]

    /// Whether a PodDisruptionBudget covers only some pods of a StatefulSet, by a label that a program must have added.
    ///
    /// Zalando's Postgres operator covers only the primary, and moves that role when its node is cordoned (pkg/controller/node.go).
    private func isSelectedByRole(_ pod: PodEntry, _ budget: DisruptionBudget) -> Bool {
        guard pod.owner?.kind == "StatefulSet", let selector = budget.selector else { return false }
        let keys = Array(selector.labels.keys) + selector.expressions.map(\.key)
        guard !keys.contains(where: Self.ownLabels.contains) else { return false }
        return all.contains { $0.owner == pod.owner && !budget.covers($0) }
    }

    /// Refuses a drain that is bound to fail, and returns a warning for each guess that the operator has ignored.
    func requirePossible(
        deleteLocalData: Bool,
        allowUnmanaged: Bool,
        _ ignored: IgnoredNames
    ) throws(OperatorMessage) -> [String] {
        if !local.isEmpty, !deleteLocalData {
            throw .refusal(
                "pods would lose the data in their emptyDir volumes: \(Self.list(local))",
                next: "if that data may be lost, add --delete-emptydir-data (in a step: deleteLocalData: true)"
            )
        }
        if !unmanaged.isEmpty, !allowUnmanaged {
            throw .refusal(
                "these pods have no controller and would not be recreated: \(Self.list(unmanaged))",
                next: "delete them, or if they may be lost, add --allow-unmanaged (in a step: allowUnmanaged: true)"
            )
        }
        var warnings: [String] = []
        if let (pod, budgets) = contested.first {
            let warning = try ignored.warning(
                orRefusal: .disruptionBudget,
                "\(Self.list(contested.map(\.pod))) cannot be evicted: several PodDisruptionBudgets cover \(pod.id), "
                    + budgets.map(\.id).joined(separator: " and "),
                next: "keep only one of them: kubectl -n \(pod.namespace) delete pdb \(budgets.last?.name ?? "")"
            )
            warnings.append(warning)
        }
        for (budget, pods) in heldForGood {
            let warning = try ignored.warning(
                orRefusal: .disruptionBudget,
                "\(Self.list(pods)) cannot be evicted: PodDisruptionBudget \(budget.words)",
                next: "add replicas, or relax the PodDisruptionBudget: kubectl -n \(budget.namespace) "
                    + "edit pdb \(budget.name)"
            )
            warnings.append(warning)
        }
        return warnings
    }

    /// The PodDisruptionBudgets that block evictions now, and are expected to allow them later.
    var heldForNow: [(budget: DisruptionBudget, pods: [PodEntry])] {
        let lasting = heldForGood.map(\.budget)
        return held.filter { !lasting.contains($0.budget) }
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
        return remarks + heldForNow.map { budget, _ in "waits for PodDisruptionBudget \(budget.words)" }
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

import ClusterModel

/// What draining a node means for its pods, by the rules of `kubectl drain`: pure.
///
/// Source: kubectl's filters of package `drain`: DaemonSets' pods and mirror pods stay, finished pods may always go, a pod with an
/// `emptyDir` or without a controller, its DaemonSet deleted for instance, only when that was allowed. And of the API server's eviction:
/// it refuses a pod that more than one budget covers, and minds no budget for one that is pending or ending.
struct DrainOutlook: Sendable {
    /// What would be evicted, in order of namespace and name.
    let evicted: [PodEntry]
    /// Of those: nothing makes them again.
    let unmanaged: [PodEntry]
    /// Of those: data in them is lost.
    let local: [PodEntry]
    /// Budgets that hold some of them back now, with these.
    let held: [(budget: DisruptionBudget, pods: [PodEntry])]
    /// Of those: several budgets cover the pod, so that no eviction of it is ever allowed.
    let contested: [(pod: PodEntry, budgets: [DisruptionBudget])]

    /// `workloads`: budgets and DaemonSets; without them only what the pods themselves tell is known.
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

    /// Budgets that will never let their pods go, however long one waits.
    ///
    /// Not those of operators, which let go when they have moved what the pods hold: Longhorn takes its budget away once no volume is
    /// attached there, Strimzi and KubeVirt deny the eviction and move the broker or the machine themselves.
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
                "\(Self.list(contested.map(\.pod))) cannot be evicted: more than one budget covers \(pod.id), "
                    + budgets.map(\.id).joined(separator: " and "),
                state: "Nothing was changed",
                next: "leave it one: kubectl -n \(pod.namespace) delete pdb \(budgets.last?.name ?? "")"
            )
        }
        guard let first = heldForGood.first else { return nil }
        return OperatorMessage(
            .refused,
            "\(Self.list(first.pods)) cannot be evicted: the budget \(first.budget.words)",
            state: "Nothing was changed",
            next: "more replicas, or a budget that lets one go: kubectl -n \(first.budget.namespace) "
                + "edit pdb \(first.budget.name)"
        )
    }

    /// What the plan says, in one line.
    var summary: String {
        guard !evicted.isEmpty else { return "no pod has to leave" }
        return "evict \(evicted.count == 1 ? "1 pod" : "\(evicted.count) pods"): \(Self.list(evicted))"
    }

    /// What is lost by the drain, or holds it up.
    var remarks: [String] {
        var remarks: [String] = []
        if !unmanaged.isEmpty { remarks.append("not recreated: \(Self.list(unmanaged))") }
        if !local.isEmpty { remarks.append("local data is lost of: \(Self.list(local))") }
        return remarks + held.map { budget, _ in "waits for the budget \(budget.words)" }
    }

    /// `a/b, c/d and 3 more`: ten at most.
    static func list(_ pods: [PodEntry]) -> String {
        let shown = pods.prefix(10).map(\.id).joined(separator: ", ")
        return pods.count > 10 ? "\(shown) and \(pods.count - 10) more" : shown
    }

    /// Why pods are still there: those that budgets hold back by budget, then those that are on their way, then the rest.
    var culprits: String {
        var named: Set<String> = []
        var parts: [String] = []
        for (budget, pods) in held {
            named.formUnion(pods.map(\.id))
            parts.append("\(Self.list(pods)) (the budget \(budget.words))")
        }
        let dying = evicted.filter { $0.isTerminating && !named.contains($0.id) }
        if !dying.isEmpty { parts.append("\(Self.list(dying)) (still ending)") }
        let rest = evicted.filter { !$0.isTerminating && !named.contains($0.id) }
        if !rest.isEmpty { parts.append(Self.list(rest)) }
        return parts.joined(separator: "; ")
    }
}

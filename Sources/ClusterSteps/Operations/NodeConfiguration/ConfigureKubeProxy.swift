import ClusterModel
import RunEngine

/// `kubeProxy.settings`: changes keys of kube-proxy's ConfigMap, and restarts its pods: one first, then a fifth at a time.
///
/// If a pod fails, the ConfigMap and all pods are rolled back. kubeadm keeps that ConfigMap's settings at an upgrade.
struct ConfigureKubeProxy: RepeatableStep {
    static let kind = "kubeProxy.settings"
    static let summary =
        "Apply kube-proxy's section of a settings file, node by node, and roll back if it does not work"
    static let stepClass = StepClass.idempotent
    static let reversal = Reversal.irreversible(
        reason: "only settings that fail are rolled back; for others, run control-plane-settings with the old values"
    )

    @Parameter("the settings file on the admin machine") var file: String
    @Parameter("how long a pod of kube-proxy may take to start, and to serve") var timeout = Duration.minutes(1)
    /// Filled in when the plan is made.
    var change: ConfigurationChange?

    var hasNothingToApply: Bool { change == nil }

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        try ConfigurationChange.completing(parameters, for: .kubeProxy, at: location, views)
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard let change else { return .noop("the file has no settings for kube-proxy") }
        let api = try await KubernetesAPI.chosen(facts)
        let old = try await ConfigMapText.kubeProxy(api).read(facts)
        guard !old.isEmpty else {
            throw OperatorMessage.refusal(
                "there is no ConfigMap kube-proxy",
                next: "remove kubeProxy from the settings file"
            )
        }
        let new = try change.applied(to: old)
        let isUnfinished = try await !KubeProxyBackup(api: api).before.read(facts).isEmpty
        guard new != old || isUnfinished else { return .noop("kube-proxy has these settings") }
        try await change.requireKnownKeys(on: api.master.name, facts)
        let edit =
            new == old
            ? PlannedChange("finish the interrupted change of kube-proxy")
            : PlannedChange("change the ConfigMap kube-proxy", diff: try change.diff(from: old))
        let restart = "restart kube-proxy on one node, then on a fifth at a time; roll all back if one does not serve"
        let own = "create and delete, in kube-system: the Service rollbook-test, the ConfigMap \(KubeProxyBackup.name)"
        return .change([edit, PlannedChange(restart), PlannedChange(own)] + (try Self.warnings(from: old, to: new)))
    }

    /// Source: `platformCleanup` of kube-proxy.
    private static func warnings(from old: String, to new: String) throws -> [PlannedChange] {
        func mode(_ text: String) throws -> String {
            let named = try JSONValue(yaml: text)["mode"]?.stringValue ?? ""
            return named.isEmpty ? "iptables" : named
        }
        let modes = [try mode(old), try mode(new)]
        guard modes[0] != modes[1] else { return [] }
        guard modes.contains("nftables") else {
            return [PlannedChange("the rules of \(modes[0]) stay on a node until you reboot it")]
        }
        return [
            PlannedChange(
                "on each node, Services get no new connections for some seconds, while its rules are replaced"
            )
        ]
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        guard let change else { return StepNote() }
        let api = try await KubernetesAPI.chosen(context.freshFacts())
        let nodes = try await KubeProxyNodes(api, context)
        var restart = KubeProxyRestart(api: api, timeout: timeout, context: context)

        // Only nodes that work before the change must work after it, and also those that an earlier attempt restarted.
        let touched = try await restartedSinceTheChange(api, context)
        let unserved = try await restart.unserved(among: nodes.hosts, within: .seconds(20))
        restart.witnesses = nodes.hosts.filter { !unserved.contains($0.key) || touched.contains($0.key) }

        if let lost = touched.first(where: nodes.notReady.contains) {
            throw try await rollBack(
                [],
                among: nodes,
                restart,
                after: "\(lost) is not Ready, and may have the new settings"
            )
        }

        let old = try await ConfigMapText.kubeProxy(api).read(context.freshFacts())
        try await KubeProxyBackup(api: api).keep(old, beforeWriting: change.applied(to: old), context)
        try await ConfigMapText.kubeProxy(api).update(in: context) { try change.applied(to: $0) }

        var restarted: [String] = []
        for batch in nodes.batches(of: nodes.names) {
            restarted += batch
            if let problem = try await restart.problem(replacingOn: batch) {
                throw try await rollBack(restarted, among: nodes, restart, after: problem)
            }
        }
        try await KubeProxyBackup(api: api).remove(context)

        var warnings: [String] = []
        if !nodes.skipped.isEmpty {
            warnings.append("on \(nodes.skipped.listed), kube-proxy gets the settings when it next starts")
        }
        if case let untried = nodes.names.filter({ restart.witnesses[$0] == nil }), !untried.isEmpty {
            warnings.append("kube-proxy runs on \(untried.listed), but no Service could be tested from there")
        }
        return StepNote(warnings.isEmpty ? nil : warnings.joined(separator: "; "))
    }

    /// The nodes whose kube-proxy may have read the unverified configuration, even through a restart of its own.
    private func restartedSinceTheChange(_ api: KubernetesAPI, _ context: StepContext) async throws -> [String] {
        guard let moment = try await KubeProxyBackup(api: api).beginning(context) else { return [] }
        return try await KubeProxyPod.all(api, context).filter { $0.mayHaveRead(changeOf: moment) }.map(\.node)
    }

    /// The batch that failed comes first: its nodes may be without Services.
    private func rollBack(
        _ restarted: [String],
        among nodes: KubeProxyNodes,
        _ restart: KubeProxyRestart,
        after problem: String
    ) async throws -> OperatorMessage {
        let (api, context) = (restart.api, restart.context)
        let savedCopy = KubeProxyBackup(api: api)
        let old = try await savedCopy.before.read(context.freshFacts())
        guard !old.isEmpty else {
            return OperatorMessage(
                .stepFailed,
                "\(problem); and the rollback copy, the ConfigMap \(KubeProxyBackup.name), is gone",
                next: "run it again with the old values"
            ).continued(by: .abandon)
        }
        try await ConfigMapText.kubeProxy(api).update(in: context) { _ in old }
        let touched = try await restartedSinceTheChange(api, context)
        let others = touched.filter(nodes.names.contains)
        var remaining = touched.filter(nodes.skipped.contains).map { "on \($0) it gets that only when it next starts" }
        for batch in nodes.batches(of: (restarted.reversed() + others).uniqued) {
            if let problem = try await restart.problem(replacingOn: batch) { remaining.append(problem) }
        }
        try await savedCopy.remove(context)
        let state = "kube-proxy has its old configuration again"
        return OperatorMessage(
            .stepFailed,
            problem,
            state: remaining.isEmpty ? "\(state), on all nodes" : "\(state), but \(remaining.joined(separator: "; "))",
            next: remaining.isEmpty ? "fix the file, and run it again" : "rollbook health"
        ).continued(by: remaining.isEmpty ? .abandon : nil)
    }
}

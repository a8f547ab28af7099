import ClusterModel
import RunEngine

/// Restarts kube-proxy and cluster DNS after a restore from before a change of the CA.
///
/// Kubelets start the restored pods before a controller manager leads, so these pods get the backup's `kube-root-ca.crt`. A process reads
/// its CA only once. Without a restart, CoreDNS never becomes ready, and kube-proxy learns of no change.
struct AddOnRestart {
    /// The plan cannot name the pods, because the API may be down when it is made.
    static let change = PlannedChange(
        "restart kube-proxy and CoreDNS in kube-system, which may have started with the old CA"
    )
    private static let timeout = Duration.minutes(3)
    private static let proxyPods = "k8s-app=kube-proxy"
    /// kubeadm uses the first value, and CoreDNS's Helm chart the second.
    private static let dnsPods = "k8s-app in (kube-dns,coredns)"
    /// kubectl deletes five pods a second, and one call has 100 seconds.
    private static let deletedAtOnce = 100

    let api: KubernetesAPI
    let context: StepContext

    struct Pod: Hashable {
        let name: String
        let node: String
        /// The kind of its controller; empty if it has none.
        let owner: String
        let isReady: Bool
    }

    /// Returns the note for the run's summary.
    func run() async throws -> String {
        try await waitForCurrentCA()
        // CoreDNS reaches the API through a Service, so kube-proxy comes first.
        try await restartKubeProxy()
        let examples =
            try await restartDNS()
            ? "the network plugin and operators" : "the network plugin, operators, and cluster DNS, which was not found"
        return
            "pods that started during the restore may trust only the old CA: restart those that use the API, such as "
            + examples
    }

    private func waitForCurrentCA() async throws {
        let path = "\(context.cluster.paths.pki)/ca.crt"
        let current = try await context.facts.read(FileTexts([path]), on: api.master.name)[path]?.lines ?? []
        guard !current.isEmpty else {
            throw OperatorMessage(
                .stepFailed,
                "\(path) of \(api.master.name) is missing or empty",
                next: "copy it from another master"
            )
        }
        let forPods = ConfigMapText(api: api, map: "kube-root-ca.crt", key: "ca.crt")
        try await context.wait(within: Self.timeout, failure: "pods do not get the current CA") { () -> Awaited<Void> in
            let published = Set(try await forPods.read(context.freshFacts()).lines)
            guard published.isSuperset(of: current) else {
                return .notYet("no controller manager has updated kube-root-ca.crt", next: "rollbook health")
            }
            return .done(())
        }
    }

    /// Deletes the pods, because a DaemonSet's rollout stops at the first node that is down.
    private func restartKubeProxy() async throws {
        let old = try await pods(of: Self.proxyPods).filter { $0.owner == "DaemonSet" }
        guard !old.isEmpty else { return }
        let deletion = ["-n", "kube-system", "delete", "pods", "--wait=false", "--ignore-not-found"]
        for start in stride(from: 0, to: old.count, by: Self.deletedAtOnce) {
            try await api.kubectl(deletion + old[start...].prefix(Self.deletedAtOnce).map(\.name), in: context)
        }
        try await context.wait(within: Self.timeout, failure: "kube-proxy does not restart") { () -> Awaited<Void> in
            let nodes = try await context.freshFacts().read(ClusterNodes(api), on: api.master.name).nodes
            let lacking = Self.nodesWithoutNewPod(
                old: old,
                now: try await pods(of: Self.proxyPods),
                among: nodes.filter(\.isReady).map(\.name)
            )
            guard !lacking.isEmpty else { return .done(()) }
            return .notYet(
                "it has no new pod on \(lacking.prefix(3).listed)",
                next: "kubectl -n kube-system get pods -o wide -l \(Self.proxyPods)"
            )
        }
    }

    /// Uses a rollout, because pods that ran through the restore still answer queries.
    ///
    /// - Returns: false if the cluster has no such pods.
    private func restartDNS() async throws -> Bool {
        let old = try await pods(of: Self.dnsPods)
        guard old.contains(where: { ["ReplicaSet", "DaemonSet"].contains($0.owner) }) else { return false }
        let restart = ["rollout", "restart", "deployment,daemonset", "--selector=\(Self.dnsPods)"]
        try await api.kubectl(["-n", "kube-system"] + restart, in: context)
        let next =
            "restart the network plugin's pods, which may trust only the old CA, "
            + "and read kubectl -n kube-system describe pods -l '\(Self.dnsPods)'"
        try await context.wait(within: Self.timeout, failure: "cluster DNS does not work") {
            () -> Awaited<Void> in
            let new = Self.newReadyPods(old: old, now: try await pods(of: Self.dnsPods))
            return new.isEmpty ? .notYet("no new pod is ready", next: next) : .done(())
        }
        return true
    }

    /// An old pod does not count, because its status may be the backup's.
    static func newReadyPods(old: [Pod], now: [Pod]) -> [Pod] {
        let oldNames = Set(old.map(\.name))
        return now.filter { $0.isReady && !oldNames.contains($0.name) }
    }

    static func nodesWithoutNewPod(old: [Pod], now: [Pod], among readyNodes: [String]) -> [String] {
        let served = newReadyPods(old: old, now: now).map(\.node)
        return Set(old.map(\.node)).intersection(readyNodes).subtracting(served).sorted()
    }

    private func pods(of selector: String) async throws -> [Pod] {
        let columns = [
            ".metadata.name", ".spec.nodeName", ".metadata.ownerReferences[?(@.controller==true)].kind",
            #".status.conditions[?(@.type=="Ready")].status"#,
        ]
        let row = columns.map { "{\($0)}" }.joined(separator: "|")
        let question = [
            "get", "pods", "--selector=\(selector)", "-o", #"jsonpath={range .items[*]}\#(row){"\n"}{end}"#,
        ]
        return try await api.kubectl(["-n", "kube-system"] + question, in: context).lines.map { line in
            let cells = line.split(separator: "|", omittingEmptySubsequences: false).map(String.init)
            guard cells.count == columns.count else { throw IncompleteAnswer(section: "pods") }
            return Pod(name: cells[0], node: cells[1], owner: cells[2], isReady: cells[3] == "True")
        }
    }
}

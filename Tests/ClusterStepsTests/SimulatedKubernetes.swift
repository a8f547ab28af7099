import ClusterModel
import RemoteShell
import RunEngine
import Synchronization
import TestSupport

@testable import ClusterSteps

/// The Kubernetes of a cluster, as kubectl on any master shows it: nodes, pods that can be evicted and come back elsewhere, budgets.
///
/// It answers the scripts of facts and steps, each known by what only it contains, and moves the clock on where they would wait.
final class SimulatedKubernetes: Sendable {
    struct Node {
        let name: String
        let address: String
        var kubelet = "v1.31.14"
        var isReady = true
        var isCordoned = false
        var by = ""
        /// Seconds since its kubelet renewed its lease.
        var lease: Int64 = 5
        /// The boot id that its kubelet last reported.
        var boot = ""
    }

    struct Pod {
        let namespace: String
        var name: String
        var node: String
        var owner = ""
        var labels = ""
        var isLocal = false
        var isReady = true
        /// It is evicted, and does not end.
        var isStuck = false
        var isTerminating = false
        var age: Int64 = 86400
        var waiting = ""
    }

    struct Budget {
        let name: String
        let labels: String
        let needed: Int
        /// The operator's object that it belongs to.
        var owner = ""
    }

    /// One master's own control plane.
    struct Master {
        let name: String
        var version = "1.31.14"
        var image = "v1.31.14"
        /// What its kubelet reports of its static pods.
        var reported = "v1.31.14"
        var isReady = true
        var livez = "ok"
        var age = 600
        var uid = "0a7c0000-1111-4222-8333-444455556666"
        var vip = "ok"
        var podsReady = true
        var reportsLate = false
        /// What an aggregated API answers through it.
        var metrics = "ok"
        /// etcd takes no more writes.
        var isFull = false
        /// Files among its manifests besides kubeadm's, each a copy of the API server's.
        var copies: [String] = []
    }

    struct State {
        var nodes: [Node]
        var masters: [Master]
        var pods: [Pod] = []
        var budgets: [Budget] = []
        /// Names within `demo`.
        var daemonSets: [String] = []
        var webhooks = ""
        var configured = "v1.31.14"
        var etcdTag = ""
        var leaseAge: Int64 = 2
        /// Evicted pods come back and never get ready.
        var isFull = false
        /// What a webhook says to every eviction.
        var denial: String?
        /// Calls of `kubectl drain`, and by which master.
        var drains: [String] = []
        /// This master goes off during its next drain.
        var dying: String?
        var made = 0
    }

    private let state: Mutex<State>
    private let time: TestTime
    private let vip: String?

    init(_ cluster: Cluster, time: TestTime) {
        let nodes = cluster.hosts.filter { $0.role == .master || $0.role == .worker }
        let masters = cluster.hosts(in: .master)
        state = Mutex(
            State(
                nodes: nodes.map { Node(name: $0.name.text, address: $0.clusterAddress) },
                masters: masters.map { Master(name: $0.name.text) }
            )
        )
        self.time = time
        vip = cluster.vip
    }

    func change(_ body: (inout State) -> Void) { state.withLock { body(&$0) } }
    var now: State { state.withLock { $0 } }

    func node(_ name: String, _ body: (inout Node) -> Void) {
        change { state in
            for index in state.nodes.indices where state.nodes[index].name == name { body(&state.nodes[index]) }
        }
    }

    func master(_ name: String, _ body: (inout Master) -> Void) {
        change { state in
            for index in state.masters.indices where state.masters[index].name == name { body(&state.masters[index]) }
        }
    }

    private var seconds: Int64 { time.now.seconds }

    /// What a script prints on a host; nil for one it does not know.
    func answer(_ host: inout SimulatedHost, _ own: String, _ script: String, _ arguments: [String]) -> CommandResult? {
        guard let master = now.masters.first(where: { $0.name == own }) else { return nil }
        if script.has("passes\\t") {
            let live = master.podsReady ? ["kube-apiserver", "kube-controller-manager", "kube-scheduler"] : []
            return text(live.map { "passes\t\($0)\n" }.joined() + "end\n")
        }
        guard script.has("run_kubectl() {") else { return nil }
        if script.isOne(of: Script.apiServerReadiness) { return text(Self.server(master)) }
        if script.isOne(of: Script.controlPlaneState) { return text(controlPlane(master)) }
        if script.isOne(of: Script.vipReadiness) { return text(Self.line("vip", master.vip) + "\nend\n") }
        guard master.isReady else {
            return CommandResult(exitCode: 1, text: "", errorText: "The connection to the server was refused\n")
        }
        if script.has("rollbook-proof") {
            return master.isFull
                ? CommandResult(exitCode: 1, text: "", errorText: "Error from server: \(Self.full)\n") : text("")
        }
        let values = Array(arguments.dropFirst(4))
        if script.isOne(of: Script.drainNode) { return drain(&host, own, values) }
        if script.has("-l tier=control-plane") { return text(staticPods()) }
        if script.has("run_kubectl patch") { return patch(script, values) }
        if script.has("list_objects /api/v1/nodes") { return text(nodes(named: values.dropFirst().first)) }
        if script.has("list_objects \"/api/v1/pods") {
            if values.first == "metadata.namespace=demo" { return text(pods(nil)) }
            return text(pods(values.first?.split(separator: "=").last.map(String.init)))
        }
        if script.has("read_namespace() {") {
            return text(values.isEmpty || values.contains("demo") ? workloads() : "end\n")
        }
        if script.has("webhookconfigurations\"") { return text(now.webhooks + "end\n") }
        if script.has("configmap kubeadm-config") {
            let tag = now.etcdTag.isEmpty ? "" : "etcd:\n  local:\n    imageTag: \(now.etcdTag)\n"
            return text("apiVersion: kubeadm.k8s.io/v1beta4\n\(tag)kubernetesVersion: \(now.configured)\n\nend\n")
        }
        return nil
    }

    /// What a fact prints on a master; nil for a fact that is none of Kubernetes.
    func planned(_ fact: String, about master: String) -> String? {
        switch fact {
        case ClusterConfiguration.name: "kubernetesVersion: \(now.configured)\nend\n"
        case ClusterNodes.name: nodes()
        case ClusterPods.name: pods(nil)
        case ClusterWebhooks.name: now.webhooks + "end\n"
        case ClusterWorkloads.name: workloads()
        case APIServerReadiness.name: now.masters.first { $0.name == master }.map(Self.server) ?? "end\n"
        case ControlPlaneState.name: now.masters.first { $0.name == master }.map(controlPlane) ?? "end\n"
        case VIPReadiness.name: now.masters.first { $0.name == master }.map { Self.line("vip", $0.vip) + "\nend\n" }
        case StaticPods.name: staticPods()
        default: nil
        }
    }

    private func text(_ text: String) -> CommandResult { CommandResult(exitCode: 0, text: text) }
    private func moment(_ age: Int64) -> String { UTCMoment(seconds: seconds - age).description }

    private func nodes(named name: String? = nil) -> String {
        var lines = now.nodes.filter { name == nil || $0.name == name }.map { node in
            [
                "node", node.name, node.kubelet, node.isReady ? "True KubeletReady" : "Unknown NodeStatusUnknown",
                node.isCordoned ? "cordoned" : "", node.by, "", "\(node.address) \(node.name) ", "", node.boot,
            ]
            .joined(separator: "\t")
        }
        lines += now.nodes.map { "lease\tkube-node-lease\t\($0.name)\t\(moment($0.lease))" }
        lines += ClusterNodes.components.sorted().map { "lease\tkube-system\t\($0)\t\(moment(now.leaseAge))" }
        return lines.joined(separator: "\n") + "\nclock\t\(seconds)\nend\n"
    }

    private func pods(_ node: String?) -> String {
        now.pods.filter { node == nil || $0.node == node }.map { pod in
            [
                "pod", pod.namespace, pod.name, pod.node, pod.node.isEmpty ? "Pending" : "Running",
                pod.isTerminating ? "terminating" : "", pod.owner, "", pod.isLocal ? "local" : "",
                pod.isReady ? "True" : "False", moment(pod.age), pod.waiting, pod.labels,
            ]
            .joined(separator: "\t") + "\n"
        }
        .joined() + "end\n"
    }

    private static func ready(_ budget: Budget, _ state: State) -> (healthy: Int, expected: Int) {
        let covered = state.pods.filter { $0.labels == budget.labels && !$0.isTerminating }
        return (covered.count(where: \.isReady), covered.count)
    }

    private func workloads() -> String {
        let state = now
        let budgets = state.budgets.map { budget in
            let (healthy, expected) = Self.ready(budget, state)
            return "budget\tdemo\t\(budget.name)\t\(max(0, healthy - budget.needed))\t\(healthy)\t\(budget.needed)\t"
                + "\(expected)\tselects\t\(budget.labels)\t\t\(budget.owner)\n"
        }
        let owners = Set(state.pods.filter { $0.owner.hasPrefix("ReplicaSet/") }.map(\.owner)).sorted()
        return budgets.joined() + state.daemonSets.map { "daemons\tdemo\t\($0)\n" }.joined()
            + owners.map { owner in
                let own = state.pods.filter { $0.owner == owner && !$0.isTerminating }
                let name = owner.split(separator: "/")[1]
                return "workload\tReplicaSet\tdemo\t\(name)\t\(own.count)\t\(own.count(where: \.isReady))\n"
            }
            .joined() + "end\n"
    }

    private func staticPods() -> String {
        now.masters.flatMap { master in
            ["kube-apiserver", "kube-controller-manager", "kube-scheduler"].map { part in
                let image = "registry.k8s.io/\(part):\(master.reported)"
                let isReady = master.podsReady && !master.reportsLate
                return
                    "pod\t\(master.name)\t\(part)\t\(image) \t\(image) \t\(isReady ? "True" : "False")\t0 \n"
            }
        }
        .joined() + "end\n"
    }

    private func controlPlane(_ master: Master) -> String {
        var lines: [String] = []
        for part in ["kube-apiserver", "kube-controller-manager", "kube-scheduler"] {
            lines.append("image\t\(part)\tregistry.k8s.io/\(part):\(master.image)")
            lines.append("age\t\(part)\t\(master.age)")
        }
        for file in master.copies.isEmpty ? [] : master.copies + ["kube-apiserver.yaml"] {
            lines.append("manifest\t\(file)\tkube-apiserver\tkube-apiserver")
        }
        lines.append(Self.line("version", master.isReady ? "ok" : Self.refused, "v\(master.version)"))
        lines.append(Self.line("livez", master.isReady ? master.livez : Self.refused))
        if vip != nil { lines.append(Self.line("vip", master.vip)) }
        return lines.joined(separator: "\n") + "\nend\n"
    }

    static let full = "etcdserver: mvcc: database space exceeded"
    private static let refused =
        "The connection to the server 10.0.1.1:6443 was refused - did you specify the right host or port?"

    private static func line(_ what: String, _ answer: String, _ wanted: String = "") -> String {
        answer == "ok" ? "\(what)\tok\t\(wanted)" : "\(what)\tno\t\(answer)"
    }

    /// What a master's API server answers to `APIServerReadiness`.
    private static func server(_ master: Master) -> String {
        let answer = master.isReady ? "ok" : refused
        let lines = [
            "manifest", line("readyz", answer), line("cluster", answer, master.uid), line("apis", answer),
        ]
        let metrics = master.isReady ? [line("api\tmetrics.k8s.io/v1beta1", master.metrics)] : []
        return (lines + metrics + ["end", ""]).joined(separator: "\n")
    }

    private func patch(_ script: String, _ values: [String]) -> CommandResult {
        state.withLock { state in
            guard let index = state.nodes.firstIndex(where: { $0.name == values[0] }) else {
                return CommandResult(
                    exitCode: 1,
                    text: "",
                    errorText: "Error from server (NotFound): nodes not found\n"
                )
            }
            defer { assert(state.nodes[index].name == values[0]) }
            let node = state.nodes[index]
            if script.has("\"unschedulable\":true") {
                if node.isCordoned { return text("already \(node.by)\n") }
                state.nodes[index].isCordoned = true
                state.nodes[index].by = values[1]
                return text("cordoned\n")
            }
            if node.by.isEmpty { return text(node.isCordoned ? "kept\n" : "schedulable\n") }
            if !values[1].isEmpty, values[1] != node.by { return text("kept\n") }
            state.nodes[index].isCordoned = false
            state.nodes[index].by = ""
            return text(node.isCordoned ? "uncordoned\n" : "schedulable\n")
        }
    }

    /// As `kubectl drain` with its flags, for so many seconds.
    private func drain(_ host: inout SimulatedHost, _ own: String, _ values: [String]) -> CommandResult {
        let node = values[0]
        let seconds = Int(values[1]) ?? 0
        let dies = state.withLock { state in
            state.drains.append(own)
            return state.dying == own
        }
        if dies {
            host.isUp = false
            return CommandResult(exitCode: 255, text: "")
        }
        var said = ""
        var complaint = ""
        var waited = 0
        while true {
            let left = state.withLock { state -> [Pod] in
                let leaving = state.pods.filter { $0.node == node && !$0.owner.hasPrefix("DaemonSet/") }
                if let local = leaving.first(where: \.isLocal), !values.contains("--delete-emptydir-data") {
                    complaint =
                        "cannot delete Pods with local storage (use --delete-emptydir-data to override): demo/\(local.name)\n"
                    return leaving
                }
                if let bare = leaving.first(where: { $0.owner.isEmpty }), !values.contains("--force") {
                    complaint =
                        "cannot delete cannot delete Pods that declare no controller (use --force to override): demo/\(bare.name)\n"
                    return leaving
                }
                if let denial = state.denial, !leaving.isEmpty {
                    complaint = "error when evicting pods/\"\(leaving[0].name)\" -n \"demo\": \(denial)\n"
                    return leaving
                }
                for pod in leaving { Self.evict(pod, &state) }
                return state.pods.filter { $0.node == node && !$0.owner.hasPrefix("DaemonSet/") }
            }
            if left.isEmpty {
                said = "node/\(node) drained\ndrain\t0\n"
                break
            }
            if complaint.isEmpty, waited < seconds {
                waited += 5
                time.advance(by: .seconds(5))
                continue
            }
            if complaint.isEmpty {
                complaint = left.map {
                    "error when evicting pods/\"\($0.name)\" -n \"demo\": global timeout reached: \(seconds)s\n"
                }
                .joined()
            }
            said = "drain\t1\n"
            break
        }
        return CommandResult(exitCode: 0, text: said + pods(node), errorText: complaint)
    }

    private static func evict(_ pod: Pod, _ state: inout State) {
        guard let index = state.pods.firstIndex(where: { $0.name == pod.name }) else { return }
        if pod.isStuck {
            state.pods[index].isTerminating = true
            return
        }
        for budget in state.budgets where budget.labels == pod.labels {
            guard ready(budget, state).healthy > budget.needed else { return }
        }
        state.pods.remove(at: index)
        guard !pod.owner.isEmpty else { return }
        state.made += 1
        var new = pod
        new.name = "\(pod.owner.split(separator: "/")[1])-new\(state.made)"
        new.node = state.isFull ? "" : state.nodes.first { !$0.isCordoned && $0.name.hasPrefix("worker") }?.name ?? ""
        new.isReady = !new.node.isEmpty
        new.age = 10
        state.pods.append(new)
    }
}

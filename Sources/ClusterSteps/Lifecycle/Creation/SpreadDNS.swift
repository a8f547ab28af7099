import ClusterModel
import RunEngine

/// `dns.spread`: waits for CoreDNS, and moves one of its pods if all are on one node.
///
/// The pods are scheduled while the first master is the only node. The Deployment prefers different nodes, so deleting one pod is enough.
/// Source: the note on CoreDNS in kubernetes.io "Creating Highly Available Clusters with kubeadm".
struct SpreadDNS: RepeatableStep {
    static let kind = "dns.spread"
    static let summary = "Wait until CoreDNS is ready, on more than one node"
    static let stepClass = StepClass.idempotent

    struct Pod: Hashable {
        let name: String
        let node: String
        let isReady: Bool
    }

    enum Outlook: Hashable {
        case spread
        case waiting(String)
        case move(pod: String)
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        .change([PlannedChange("wait for CoreDNS, and delete one of its pods if all are on one node")])
    }

    /// `nodes` is the number of nodes that the finished cluster will have.
    static func outlook(_ pods: [Pod], replicas: Int, nodes: Int, readyNodes: Int) -> Outlook {
        let ready = pods.filter(\.isReady)
        guard ready.count >= replicas else { return .waiting("\(ready.count) of \(replicas) pods are ready") }
        guard replicas > 1, nodes > 1, Set(ready.map(\.node)).count == 1 else { return .spread }
        guard readyNodes > 1, let last = ready.last else { return .waiting("only one node is Ready") }
        return .move(pod: last.name)
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let api = try await KubernetesAPI.chosen(context.facts)
        let question = ["get", "deployment", "coredns", "--ignore-not-found", "-o", "jsonpath={.spec.replicas}"]
        guard let replicas = Int(try await api.kubectl(["-n", "kube-system"] + question, in: context)) else {
            return StepNote()
        }
        let nodes = context.target.present(context.cluster.nodes).count
        try await context.wait(
            within: .minutes(5),
            failure: "CoreDNS does not serve from several nodes",
            next: "kubectl get pods -A -o wide; kubectl -n kube-system logs --selector=k8s-app=kube-dns"
        ) {
            let readyNodes = try await context.freshFacts().read(ClusterNodes(api), on: api.master.name).nodes
                .count(where: \.isReady)
            switch Self.outlook(try await pods(api, context), replicas: replicas, nodes: nodes, readyNodes: readyNodes)
            {
            case .spread: return nil
            case .waiting(let why): return why
            case .move(let pod):
                let deletion = ["-n", "kube-system", "delete", "pod", pod, "--ignore-not-found", "--wait=false"]
                try await api.kubectl(deletion, in: context)
                return "all its pods are on one node"
            }
        }
        return StepNote()
    }

    /// The CoreDNS pods, except those that are being deleted.
    private func pods(_ api: KubernetesAPI, _ context: StepContext) async throws -> [Pod] {
        let row =
            #"{.metadata.name}|{.spec.nodeName}|{.status.conditions[?(@.type=="Ready")].status}|{.metadata.deletionTimestamp}"#
        let question = [
            "get", "pods", "--selector=k8s-app=kube-dns", "-o", #"jsonpath={range .items[*]}\#(row){"\n"}{end}"#,
        ]
        return try await api.kubectl(["-n", "kube-system"] + question, in: context).lines.compactMap { line in
            let columns = line.split(separator: "|", omittingEmptySubsequences: false).map(String.init)
            guard columns.count == 4 else { throw IncompleteAnswer(section: "pods") }
            return columns[3].isEmpty ? Pod(name: columns[0], node: columns[1], isReady: columns[2] == "True") : nil
        }
    }
}

import ClusterModel
import RunEngine

/// `network.prove`: a pod on every node reaches a pod on every other.
///
/// The pods only pause, and each host pings from inside its pod's network: so no image is needed that a node does not have.
struct ProveNetwork: RepeatableStep {
    static let kind = "network.prove"
    static let summary = "Show that pods reach each other between all nodes"
    static let stepClass = StepClass.idempotent

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        .change([PlannedChange("start a pod on each node, ping all of them from each, and delete them")])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let api = try await KubernetesAPI.chosen(context.facts)
        let nodes = context.target.present(context.cluster.nodes)
        try await context.output(of: api.command(Script.networkPods), on: api.master)
        var addresses: [String] = []
        try await context.wait(
            within: .minutes(5),
            failure: "the pod network is not up",
            next: "kubectl get pods -A -o wide"
        ) {
            addresses = try await api.kubectl(
                [
                    "-n", "kube-system", "get", "pods", "-l", "app=rollbook-network", "-o",
                    "jsonpath={.items[*].status.podIP}",
                ],
                in: context
            ).words
            return addresses.count >= nodes.count
                ? nil : "\(addresses.count) of \(nodes.count) test pods have an address"
        }
        for node in nodes { try await context.output(of: RemoteCommand(Script.networkPing, addresses), on: node) }
        try await api.kubectl(
            ["-n", "kube-system", "delete", "daemonset", "rollbook-network", "--wait=false"],
            in: context
        )
        return StepNote("pods reach each other on all \(nodes.count) nodes")
    }
}

import ClusterModel
import RunEngine

/// `network.prove`: checks that a pod on every node reaches a pod on every other node, a Service, and cluster DNS.
///
/// The test pods run the pause image, and each host probes from its pod's network namespace, so no node needs a new image.
struct ProveNetwork: RepeatableStep {
    static let kind = "network.prove"
    static let summary = "Check that pods on all nodes reach each other, a Service and cluster DNS"
    static let stepClass = StepClass.idempotent

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        .change([
            PlannedChange(
                "start a pod on each node, ping all of them from each, try a Service and DNS, and delete them"
            )
        ])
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
        let services = try await proveServices(from: nodes, api, context)
        try await api.kubectl(
            ["-n", "kube-system", "delete", "daemonset", "rollbook-network", "--wait=false"],
            in: context
        )
        return StepNote("pods reach each other on all \(nodes.count) nodes\(services)")
    }

    /// Returns the end of the step's note.
    private func proveServices(from nodes: [Host], _ api: KubernetesAPI, _ context: StepContext) async throws -> String
    {
        let essential = try await context.freshFacts().read(EssentialServices(api), on: api.master.name)
        let proxy = try await ConfigMapText.kubeProxy(api).read(context.facts)
        // An operator who skips both will install replacements later.
        guard essential.dns != nil || !proxy.isEmpty else {
            return "; there is neither kube-proxy nor cluster DNS, so NO Service was tried"
        }
        let probe = ServiceProbe(essential.api, script: Script.networkServices)
        var left = nodes
        try await context.wait(
            within: .minutes(2),
            failure: "Services do not work",
            next: "kubectl -n kube-system get pods -o wide, and the logs of kube-proxy and CoreDNS"
        ) {
            let facts = await context.freshFacts(readingAhead: left.map { FactRequest(probe, on: $0.name) })
            var problems: [(node: Host, text: String)] = []
            for node in left {
                let seen = try await facts.read(probe, on: node.name)
                if let text = Self.problem(seen, hasDNS: essential.dns != nil) { problems.append((node, text)) }
            }
            left = problems.map(\.node)
            return problems.first.map { "from the pod on \($0.node.name), \($0.text)" }
        }
        return essential.dns == nil ? ", and a Service; there is NO cluster DNS" : ", a Service and cluster DNS"
    }

    static func problem(_ seen: ServiceProbe.Value, hasDNS: Bool) -> String? {
        guard let isReached = seen.reachesService else { return "no Service could be tried" }
        guard isReached else { return "the Service kubernetes is unreachable" }
        guard hasDNS else { return nil }
        return seen.nameServer == nil ? "its kubelet has no name server configured" : seen.dnsProblem
    }
}

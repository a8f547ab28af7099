import ClusterModel
import RunEngine

/// `cluster.adopt-endpoint`: moves a cluster that knows only its one master's address to the VIP, so that more masters can join.
struct AdoptEndpoint: RepeatableStep {
    static let kind = "cluster.adopt-endpoint"
    static let summary = "Move a single-master cluster to the VIP: certificate, kubeadm-config and kubeconfigs"
    static let stepClass = StepClass.idempotent

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let host = try target.requiredHost
        let cluster = facts.cluster
        if try await isLeftBehind(host, facts) {
            return .change([PlannedChange("restart the kubelet with the VIP: it still uses the address of one master")])
        }
        var masters: [Host] = []
        for master in target.present(cluster.hosts(in: .master))
        where try await !facts.leftovers(on: master.name).files.isEmpty { masters.append(master) }
        guard masters.count == 1, cluster.hosts(in: .master).count > 1, try await facts.isNode(host, creating: false)
        else { return .noop("no change of address is needed") }
        let known = BlockYAML(try await ConfigMapText.kubeadm(.chosen(facts)).read(facts))["controlPlaneEndpoint"] ?? ""
        let endpoint = known.hostOfURL
        let own = try await facts.read(
            EndpointAddress(command: RemoteCommand(Script.endpointAddress, [endpoint])),
            on: host.name
        )
        guard endpoint.isEmpty || own.contains(where: masters[0].hasAddress) || masters[0].isCalled(endpoint) else {
            return .noop("it uses \(known)")
        }
        guard let vip = cluster.vip else {
            throw OperatorMessage.refusal(
                "several masters need one address",
                next: "set cluster.vip and loadBalancers, then: rollbook run load-balancers-configure"
            )
        }
        try await facts.require("curl", on: host.name)
        if let url = cluster.vipURL, case .seen(false) = await facts.look(at: VIPFromAfar(url: url), on: host.name) {
            throw OperatorMessage.refusal(
                "the API does not answer at \(vip)",
                next: "rollbook run load-balancers-configure"
            )
        }
        let first =
            host.has(.master)
            ? "add \(vip) to the API server's certificate, kubeadm-config, cluster-info and kube-proxy, and restart kube-proxy; "
            : ""
        return .change([
            PlannedChange(
                "\(first)restart the kubelet with the VIP. Pods and the API keep running; but from the second master's join until the third's, the loss of either stops the API"
            )
        ])
    }

    /// Whether the cluster has moved to the VIP without this worker, which was down or left out.
    private func isLeftBehind(_ host: Host, _ facts: any FactReader) async throws -> Bool {
        let cluster = facts.cluster
        guard !host.has(.master), let vip = cluster.vip, try await facts.isNode(host, creating: false) else {
            return false
        }
        let known = BlockYAML(try await ConfigMapText.kubeadm(.chosen(facts)).read(facts))["controlPlaneEndpoint"]
        guard known == vip.withPort(cluster.loadBalancerPort) else { return false }
        let server = try await facts.read(KubeletServer(cluster.paths), on: host.name).hostOfURL
        return cluster.hosts(in: .master).contains { $0.hasAddress(server) || $0.isCalled(server) }
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let host = try context.target.requiredHost
        let vip = context.cluster.vip ?? ""
        let endpoint = vip.withPort(context.cluster.loadBalancerPort)
        if host.has(.master) {
            let state = try await context.facts.certificates(on: host.name)
            let repairs = LeafRepairs(state, missing: state.lacking([vip]), at: context.time.now)
            guard repairs.external.isEmpty else {
                throw OperatorMessage.refusal(
                    "ca.key is not on this master (external CA), so \(vip) cannot be added to apiserver.crt",
                    next: "have apiserver.crt signed with that address, then: rollbook run certificates-install"
                )
            }
            try await context.perform(repairs)
            try await context.proveServedCertificate()
        }
        try await context.output(of: context.cluster.paths.command(Script.adoptEndpoint, [endpoint]))
        guard host.has(.master) else { return StepNote() }
        let api = KubernetesAPI(on: host, in: context.cluster)
        for map in [.clusterInfo(api), ConfigMapText(api: api, map: "kube-proxy", key: "kubeconfig.conf")] {
            try await map.update(in: context) { $0.replacing(/server: \S+/, with: "server: https://\(endpoint)") }
        }
        // kube-proxy reads its kubeconfig only when it starts. Some clusters have no kube-proxy.
        let restart = ["rollout", "restart", "daemonset", "--selector=k8s-app=kube-proxy"]
        let proxies = try await api.kubectl(
            ["-n", "kube-system", "get", "daemonset", "--selector=k8s-app=kube-proxy", "-o", "name"],
            in: context
        )
        if !proxies.words.isEmpty { try await api.kubectl(["-n", "kube-system"] + restart, in: context) }
        try await ConfigMapText.kubeadm(api).update(in: context) { text in
            var configuration = BlockYAML(text)
            configuration.set("controlPlaneEndpoint", to: BlockYAML.quoted(endpoint))
            return configuration.text
        }
        return StepNote("the API is at \(endpoint) now: update other kubeconfigs")
    }
}

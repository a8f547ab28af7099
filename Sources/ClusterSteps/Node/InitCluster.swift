import ClusterModel
import RunEngine

/// `cluster.init`: makes the first master of a new cluster.
struct InitCluster: RepeatableStep {
    static let kind = "cluster.init"
    static let summary = "Run kubeadm init on a bare host, with a pinned version and a name as endpoint"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.irreversible(
        reason: "Rollbook never deletes a cluster; node-join adds the missing hosts"
    )

    @Parameter("of Kubernetes") var version: KubernetesVersion
    @Parameter("where images come from") var registry = "registry.k8s.io"
    @Parameter("the tag of a new cluster's etcd image, if not kubeadm's default") var etcdImageTag = ""
    @Parameter("the same for CoreDNS") var corednsImageTag = ""
    @Parameter("the name of the API (default: api.CLUSTER.internal)") var endpoint = ""
    @Parameter("a file of the controller with keys of the KubeletConfiguration") var kubelet = ""
    @Parameter("phases of kubeadm init to leave out, such as addon/kube-proxy") var skipPhases: [String] = []
    @Parameter("kubeadm's own checks that may fail") var ignorePreflightErrors: [String] = []
    /// Filled in when the plan is made.
    var kubeletText: String?

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        try KubeadmImages.requireTags(in: parameters)
        return try views.embedding(["kubelet"], in: parameters, at: location)
    }

    private func configuration(_ target: StepTarget, cgroupDriver: String) throws -> String {
        try KubeadmDocuments(host: target.requiredHost, cluster: target.cluster, version: version)
            .initial(
                endpoint: target.cluster.endpoint(endpoint),
                images: KubeadmImages(
                    version: version,
                    registry: registry,
                    etcdTag: etcdImageTag,
                    dnsTag: corednsImageTag
                ),
                cgroupDriver: cgroupDriver,
                kubelet: kubeletText ?? ""
            )
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let cluster = facts.cluster
        // Also those that the plan leaves out: a second cluster behind the same VIP would take the first one's clients.
        for master in cluster.hosts(in: .master) { try await facts.traces(on: master.name).requireBare() }
        guard cluster.etcdHosts == cluster.hosts(in: .master), cluster.paths.kubernetes == ClusterPaths().kubernetes
        else {
            throw OperatorMessage.refusal(
                "only clusters with etcd on their masters, and files in /etc/kubernetes, can be created"
            )
        }
        guard
            cluster.hosts(in: .master).count == 1 || cluster.vip != nil || cluster.hosts(in: .loadBalancer).count == 1
                || !endpoint.isEmpty
        else {
            throw OperatorMessage.refusal(
                "several masters need one address",
                next: "set cluster.vip and loadBalancers in the inventory"
            )
        }
        let lines = try configuration(target, cgroupDriver: "(that of the runtime)").lines
        let patches = try await KubeadmPatches(for: target, facts)?.change
        return .change(
            (patches.map { [$0] } ?? []) + [
                PlannedChange(
                    "create the cluster \(cluster.id) at \(version)",
                    diff: lines.map { "+ \($0)" },
                    commands: ["kubeadm init"]
                )
            ]
        )
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let skipped = "--skip-phases=" + (skipPhases + ["show-join-command"]).joined(separator: ",")
        let took = try await context.kubeadm(["init", "--skip-token-print", skipped], ignoring: ignorePreflightErrors) {
            isAgain in
            if isAgain { try await context.resetNode() }
            let driver = try await context.facts.read(ContainerRuntime(), on: context.target.name).sockets.first?.driver
            return ["config.yaml": try configuration(context.target, cgroupDriver: driver ?? "systemd")]
        }
        // kubeadm always makes one, and joins do not need it.
        let tokens = ["-n", "kube-system", "delete", "secrets", "--field-selector=type=bootstrap.kubernetes.io/token"]
        try await KubernetesAPI(on: context.target.requiredHost, in: context.cluster).kubectl(tokens, in: context)
        return StepNote("\(context.target.name) created (kubeadm \(took))")
    }
}

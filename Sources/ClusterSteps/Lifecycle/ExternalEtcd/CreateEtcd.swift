import ClusterModel
import RunEngine

/// `etcd.create`: makes a prepared host a member of a new external etcd; the inventory's first member must run this step first.
struct CreateEtcd: RepeatableStep {
    static let kind = "etcd.create"
    static let summary = "Start a member of a new external etcd on an empty host, with TLS"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.irreversible(reason: "Rollbook never deletes an etcd")

    @Parameter("the Kubernetes version, which decides etcd's version") var version: KubernetesVersion
    @Parameter("the image registry") var registry = "registry.k8s.io"
    @Parameter("the tag of etcd's image, if not kubeadm's default") var etcdImageTag = ""
    @Parameter("the settings file on the admin machine; its etcd and kubelet sections apply") var file = ""
    @Parameter("a file on the admin machine with keys of the KubeletConfiguration") var kubelet = ""
    /// Filled in when the plan is made.
    var settings: ControlPlaneSettings?
    var kubeletText: String?

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        try KubeadmImages.requireTags(in: parameters)
        let parameters = try views.embedding(["kubelet"], in: parameters, at: location)
        return try ControlPlaneSettings.completing(parameters, at: location, views)
    }

    private func configuration(_ facts: any FactReader, on target: StepTarget) async throws -> String {
        let cluster = target.cluster
        var part = settings?.part(.etcd) ?? ControlPlaneSettings.Part(.etcd)
        part.flags["initial-cluster"] = ExternalEtcd(cluster).members
        part.flags["initial-cluster-state"] = "new"
        let images = KubeadmImages(version: version, registry: registry, etcdTag: etcdImageTag, dnsTag: "")
        let runtime = try await NewRuntime(on: target.name, facts).endpoint
        let own = KubeadmDocuments(host: try target.requiredHost, cluster: cluster, version: version, runtime: runtime)
        return own.initial.asText + "---\n" + (try part.applied(toConfiguration: images.forLocalEtcd(in: cluster)))
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let members = facts.cluster.etcdHosts
        guard facts.cluster.topology == .external, try !target.requiredHost.isNode, let first = members.first else {
            throw OperatorMessage.refusal(
                "only hosts that are not nodes can become members of an external etcd",
                next: "list dedicated hosts under 'etcd' in the inventory, with topology: external"
            )
        }
        if let absent = members.first(where: { target.without.contains($0.name) }) {
            throw OperatorMessage.refusal(
                "\(absent.name) is left out, and a new etcd needs all its members",
                next: "remove it from the inventory, and add it later with etcd-host-replace"
            )
        }
        try await NewMember.requireEmpty(target.name, facts)
        let authority = first.name == target.name ? "create etcd's CA" : "copy etcd's CA from \(first.name)"
        let files = ApplySettings.changes(from: [:], to: settings?.part(.etcd)?.files ?? [:], in: facts.cluster.paths)
        return .change(
            files + [
                PlannedChange("\(authority), issue the member's certificates, and start a kubelet without a cluster"),
                PlannedChange(
                    "start etcd as a static pod",
                    diff: try await configuration(facts, on: target).lines.map { "+ \($0)" },
                    commands: ["kubeadm init phase etcd local"]
                ),
            ]
        )
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let source = context.cluster.etcdHosts.first.flatMap { $0.name == context.target.name ? nil : $0 }
        if let source, try await context.facts.leftovers(on: source.name).run != context.run.text {
            throw OperatorMessage.refusal("this run has not created a CA on \(source.name)")
        }
        try await NewMember.requireEmpty(context.target.name, besides: context.run, context.facts)
        let keys = KubeadmDocuments.kubelet(with: kubeletText ?? "", cgroupDriver: NewRuntime.usualDriver).text
        let kubelet = try settings?.change(of: .kubelet)?.applied(to: keys) ?? keys
        try await NewMember.setUp(kubelet: BlockYAML(kubelet), authorityFrom: source, context)
        if let files = settings?.part(.etcd)?.files, !files.isEmpty {
            try await context.stage(files)
            try await context.output(of: RemoteCommand(Script.putStagedFiles, [context.changeName]))
        }
        let configuration = try await configuration(context.facts, on: context.target)
        try await context.guarded(RemoteCommand(Script.writeEtcdManifest, [configuration]), deadline: .minutes(2))
        return StepNote()
    }
}

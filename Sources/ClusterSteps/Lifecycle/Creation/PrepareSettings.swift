import ClusterModel
import RunEngine

/// `cluster.prepare-settings`: checks a new cluster's masters and settings with kubeadm and the binaries, and writes the settings' files.
///
/// This step runs before any step leaves cluster files on a host, so that a run with a mistyped flag can simply be started again.
struct PrepareSettings: RepeatableStep {
    static let kind = "cluster.prepare-settings"
    static let summary = "Check the settings of a new cluster with its own binaries, and write their files"
    static let stepClass = StepClass.idempotent

    @Parameter("the Kubernetes version") var version: KubernetesVersion
    @Parameter("the image registry") var registry = "registry.k8s.io"
    @Parameter("the tag of etcd's image, if not kubeadm's default") var etcdImageTag = ""
    @Parameter("kubeadm's preflight checks to ignore") var ignorePreflightErrors: [String] = []
    @Parameter("the settings file on the admin machine") var file = ""
    @Parameter("a file on the admin machine with keys of the KubeletConfiguration") var kubelet = ""
    @Parameter("true: add what the settings lack for an audit log") var auditLog = false
    /// Filled in when the plan is made.
    var settings: ControlPlaneSettings?
    var kubeletText: String?

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        let parameters = try views.embedding(["kubelet"], in: parameters, at: location)
        return try ControlPlaneSettings.completing(parameters, at: location, views)
    }

    /// `cluster.init` creates the encryption key.
    private func first(in cluster: Cluster) -> FirstSettings {
        FirstSettings(settings, auditLog: auditLog, encryptSecrets: false, in: cluster)
    }

    private func live(
        _ wanted: FirstSettings,
        on host: HostName,
        _ facts: any FactReader
    ) async throws -> [String:
        String]
    {
        try await facts.read(FileTexts(wanted.files.keys.sorted(), isReliedOn: false), on: host)
    }

    /// Checks all hosts that get a kubelet now, because a worker joins only after the cluster already exists.
    private func requireFitSystems(_ facts: any FactReader) async throws {
        let own = KubeadmDocuments.kubelet(with: kubeletText ?? "", cgroupDriver: NewRuntime.usualDriver).text
        let kubelet = BlockYAML(try settings?.change(of: .kubelet)?.applied(to: own) ?? own)
        let rules = SystemRules(
            skipsSystemChecks: SystemRules.skipsSystemChecks(ignoring: ignorePreflightErrors),
            kubeletAllowsCgroupV1: kubelet["failCgroupV1"] == "false",
            wayToAllow: "put failCgroupV1: false under kubelet.set in the settings file"
        )
        try await rules.require(of: facts.cluster.hosts.filter { $0.role != .loadBalancer }, for: version, facts)
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        try await facts.leftovers(on: target.name).requireEmpty()
        if target.isFirst { try await requireFitSystems(facts) }
        let wanted = first(in: facts.cluster)
        let expected = try wanted.expectedFiles()
        let found = try await facts.read(FileDigests(expected), on: target.name)
        if let missing = expected.first(where: { found[$0] == nil }) {
            throw OperatorMessage.refusal(
                "a flag names \(missing), which this host does not have",
                next: "put its text under 'files' in the settings file, or put it on every master"
            )
        }
        let live = try await live(wanted, on: target.name, facts)
        var changes = ApplySettings.changes(from: live, to: wanted.files, in: facts.cluster.paths)
        if target.isFirst, settings != nil || kubeletText != nil {
            changes.insert(PlannedChange("check the flags and keys with the binaries of \(version)"), at: 0)
        }
        return .change(
            [PlannedChange("check the host with kubeadm", commands: ["kubeadm init phase preflight"])] + changes
        )
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        // On a running master, the same paths hold the settings of that master's cluster.
        try await context.facts.leftovers(on: context.target.name).requireEmpty()
        try await requirePreflight(context)
        let wanted = first(in: context.cluster)
        let unchecked = context.target.isFirst ? try await requireAccepted(context) : []
        let live = try await live(wanted, on: context.target.name, context.facts)
        let changed = wanted.files.filter { live[$0.key] != $0.value }
        if !changed.isEmpty {
            try await context.stage(changed)
            try await context.output(of: RemoteCommand(Script.putStagedFiles, [context.changeName]))
        }
        return StepNote(unchecked.isEmpty ? nil : "the flags of \(unchecked.listed) could not be checked beforehand")
    }

    private func refusal(
        _ event: String,
        remedy: String = "correct the file"
    ) -> OperatorMessage {
        OperatorMessage(
            .refused,
            event,
            state: "No cluster was created",
            next: "\(remedy), and run it again"
        ).continued(by: .abandon)
    }

    private func requirePreflight(_ context: StepContext) async throws {
        let (host, cluster) = (try context.target.requiredHost, context.cluster)
        let runtime = try await NewRuntime(on: host.name, context.facts).endpoint
        let own = KubeadmDocuments(host: host, cluster: cluster, version: version, runtime: runtime, pullsImages: false)
        let shared = KubeadmImages(version: version, registry: registry, etcdTag: "", dnsTag: "").forLocalEtcd(
            in: cluster
        )
        var ignored = ignorePreflightErrors
        // The configuration describes an etcd on this host.
        if cluster.topology == .external, !ignored.contains("all") {
            ignored += ["Port-2379", "Port-2380", "DirAvailable-" + cluster.paths.etcdData.replacing("/", with: "-")]
        }
        let arguments = [own.initial.asText + "---\n" + shared, ignored.joined(separator: ",")]
        let objection = try await context.output(of: RemoteCommand(Script.kubeadmPreflight, arguments)).words
        guard !objection.isEmpty else { return }
        throw refusal(
            "kubeadm refuses this host: \(objection.joined(separator: " "))",
            remedy: "fix that or add --ignore-preflight-errors NAME"
        )
    }

    /// The image of a component, and a host that has it.
    private func image(
        of component: ControlPlaneSettings.Component,
        _ context: StepContext
    ) async throws -> (
        name: String, host: HostName
    ) {
        guard component == .etcd, let member = context.cluster.etcdHosts.first else {
            return ("\(registry)/\(component.program):\(version.tag)", context.target.name)
        }
        let images = KubeadmImages(version: version, registry: registry, etcdTag: etcdImageTag, dnsTag: "")
        let printed = try await context.output(of: RemoteCommand(Script.etcdImage, [images.configuration]))
        return (printed.words.joined(), member.name)
    }

    /// Returns the components whose flags could not be checked.
    private func requireAccepted(_ context: StepContext) async throws -> [String] {
        let (facts, host) = (context.facts, context.target.name)
        var documents = try (settings?.changes ?? []).map { try $0.document }
        if let kubeletText {
            documents.append(KubeadmDocuments.kubelet(with: kubeletText, cgroupDriver: NewRuntime.usualDriver).text)
        }
        for document in documents {
            let objection = try await facts.read(KubeadmObjection(to: document), on: host)
            guard objection.isEmpty else { throw refusal("kubeadm refuses the settings: \(objection)") }
        }

        var unchecked: [String] = []
        for part in settings?.parts ?? [] {
            let program = part.component.program
            let flags = part.allFlags.sorted { $0.key < $1.key }.flatMap { name, values in
                values.map { "--\(name)=\($0)" }
            }
            let image = try await image(of: part.component, context)
            let question = ProgramObjections(image: image.name, program: program, flags: flags)
            guard let objections = try await facts.read(question, on: image.host) else {
                unchecked.append(program)
                continue
            }
            if let (flag, reason) = objections.min(by: { $0.key < $1.key }) {
                throw refusal("\(image.name) does not start with \(flag): \(reason)")
            }
        }
        return unchecked
    }
}

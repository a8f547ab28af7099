import ClusterModel
import RunEngine

/// `node.prepare`: makes a bare host ready for kubeadm, and leaves nodes alone.
struct PrepareNode: RepeatableStep {
    static let kind = "node.prepare"
    static let summary = "Make a bare host ready for kubeadm: fixes, container runtime, held packages, images"
    static let stepClass = StepClass.guarded

    @Parameter("of a new cluster; without it, all values are those of the running one") var version: KubernetesVersion?
    @Parameter("address of the package repository (default: the host's, a master's, or the official one)")
    var repository = ""
    @Parameter("where the images of a new cluster come from") var registry = "registry.k8s.io"
    @Parameter("the tag of a new cluster's etcd image, if not kubeadm's default") var etcdImageTag = ""
    @Parameter("the same for CoreDNS") var corednsImageTag = ""
    @Parameter("the name of a new cluster's API") var endpoint = ""
    @Parameter("a manifest on the controller whose images the host must be able to pull") var network = ""
    /// Filled in when the plan is made.
    var images: [String]?
    /// Set by `rebuild.prepare`: `images` has those of the control plane, and an empty endpoint is an address.
    var isRebuild: Bool?

    private static let checks: [any PreflightCheck.Type] = [
        CheckSudo.self, CheckOS.self, CheckHardware.self, CheckIdentity.self, CheckTime.self, CheckDisk.self,
        CheckPorts.self,
    ]
    private static let fixes: [any PreflightCheck.Type] = [CheckSwap.self, CheckModules.self, CheckSysctl.self]
    private static let packages = ["kubeadm", "kubelet", "kubectl"]

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        try KubeadmImages.requireTags(in: parameters)
        let manifest = try views.embedding(["network"], in: parameters, at: location)["networkText"]?.stringValue ?? ""
        let images = manifest.lines.filter { $0.contains("image: ") }.compactMap { BlockYAML([$0])["image"] }.filter {
            !$0.isEmpty
        }
        return parameters.merging(["images": .array(Set(images).sorted().map(JSONValue.string))]) { $1 }
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        [FactRequest(NodeTraces(target.cluster.paths), on: target.name)]
            + (Self.checks + Self.fixes).flatMap { $0.init().facts(on: target) }
    }

    private func wanted(_ facts: any FactReader) async throws -> (images: KubeadmImages, endpoint: String) {
        if let version {
            let images = KubeadmImages(
                version: version,
                registry: registry,
                etcdTag: etcdImageTag,
                dnsTag: corednsImageTag
            )
            return (images, isRebuild == true ? endpoint : try facts.cluster.endpoint(endpoint))
        }
        let known = BlockYAML(try await ConfigMapText.kubeadm(.chosen(facts)).read(facts))
        let endpoint = (known["controlPlaneEndpoint"] ?? "").hostOfURL
        return (try KubeadmImages(known, registry: registry), endpoint)
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let host = try target.requiredHost
        if try await facts.isNode(host, creating: version != nil) { return .noop("it is a node already") }
        guard IPAddress(host.clusterAddress) != nil else {
            throw OperatorMessage.refusal(
                "kubeadm needs its IP address",
                next: "set its clusterAddress in the inventory"
            )
        }
        try await facts.requireRuntimeClient(on: host.name)
        var changes: [PlannedChange] = []
        for check in try Self.checks.map({ $0.init() })
            + Self.fixes.map({ try $0.init(parameters: ["fix": .bool(true)]) })
        {
            switch try await check.verdict(UnboundFacts(facts), on: target) {
            case .blocked(let message): return .blocked(message)
            case .change(let fixes): changes += fixes
            default: break
            }
        }
        let wanted = try await wanted(facts).images
        let address = ConfigureRepository.address(repository, minor: wanted.version.minor)
        if address.contains("/v\(wanted.version.release)/") {
            try await facts.require(wanted.version, in: address, on: host.name)
        }
        let own = host.has(.master) ? ["\(wanted.registry)/kube-apiserver:\(wanted.version.tag)"] : []
        try await facts.require(images: own + (images ?? []), on: host.name)
        return .change(
            changes + [
                PlannedChange(
                    "install and hold Kubernetes \(wanted.version), set up containerd unless a runtime is set up, pull images from \(wanted.registry)",
                    diff: (images ?? []).map { "  and \($0)" }
                )
            ]
        )
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let host = try context.target.requiredHost
        let cluster = context.cluster
        let wanted = try await wanted(context.facts)
        try await context.facts.traces(on: host.name).requireBare()
        try await context.guarded(
            RemoteCommand(Script.installPrograms, ["curl", "gpg", "openssl", "ping"]),
            part: "tools",
            deadline: PackageManager.patience
        )
        for check in Self.fixes
        where cluster.policy(of: check.name).fix && cluster.policy(of: check.name).severity != .off {
            guard case .fixable(_, _, let fix) = try await check.init().assess(context.freshFacts(), on: host) else {
                continue
            }
            try await context.output(of: fix, deadline: .minutes(5))
        }
        try await installPackages(wanted.images.version, context)
        context.progress("sets up the runtime, and pulls images")
        let address = cluster.vip ?? (cluster.hosts(in: .loadBalancer) + cluster.hosts(in: .master))[0].clusterAddress
        let arguments = [
            wanted.images.configuration, isRebuild == true ? "rebuilt" : host.role.rawValue,
            IPAddress(wanted.endpoint) == nil ? wanted.endpoint : "", address,
        ]
        try await context.guarded(RemoteCommand(Script.prepareNode, arguments + (images ?? [])), deadline: .minutes(30))
        return StepNote()
    }

    private func installPackages(_ wanted: KubernetesVersion, _ context: StepContext) async throws {
        let own = try await context.facts.read(KubernetesPackages(), on: context.target.name)
        if Self.packages.contains(where: { own.version(of: $0) != wanted }) {
            var url = repository
            if url.isEmpty, version == nil {
                let master = try await KubernetesAPI.chosen(context.facts).master
                let known = try await context.facts.read(KubernetesRepository(for: wanted), on: master.name)
                if known.manager == own.manager { url = known.entry(toward: wanted.minor)?.url ?? "" }
                try await context.copy(["/etc/apt/keyrings/kubernetes-apt-keyring.gpg"], from: master)
            }
            let arguments = [
                context.run.text, "\(wanted.minor)", wanted.description,
                ConfigureRepository.address(url, minor: wanted.minor),
            ]
            try await context.guarded(
                RemoteCommand(Script.configureRepository, arguments),
                part: "repository",
                deadline: PackageManager.patience
            )
        }
        _ = try await PackageManager.install(Self.packages, wanted, in: context)
    }
}

import ClusterModel
import RunEngine

/// `node.prepare`: makes an empty host ready for kubeadm, and leaves existing nodes alone.
struct PrepareNode: RepeatableStep {
    static let kind = "node.prepare"
    static let summary = "Make an empty host ready for kubeadm: fixes, container runtime, held packages, images"
    static let stepClass = StepClass.guarded

    @Parameter("a new cluster's version; if unset, the running cluster's values apply") var version: KubernetesVersion?
    @Parameter("address of the package repository (default: the host's, a master's, or the official one)")
    var repository = ""
    @Parameter("where the images of a new cluster come from") var registry = "registry.k8s.io"
    @Parameter("the tag of a new cluster's etcd image, if not kubeadm's default") var etcdImageTag = ""
    @Parameter("the same for CoreDNS") var corednsImageTag = ""
    @Parameter("the name of a new cluster's API") var endpoint = ""
    @Parameter("a manifest on the admin machine whose images the host must be able to pull") var network = ""
    /// Filled in when the plan is made.
    var images: [String]?
    /// Set by `rebuild.prepare`: `images` has those of the control plane, and an empty endpoint is an address.
    var isRebuild: Bool?
    /// The cgroup driver of the rebuilt master's kubelet, for a containerd that has no configuration.
    var rebuiltDriver: String?
    /// Whether that kubelet has `failCgroupV1: false`.
    var rebuiltAllowsCgroupV1: Bool?
    /// The path of the rebuilt master's kubelet, if that is a plain binary.
    var rebuiltKubelet: String?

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
        [FactRequest(ClusterLeftovers(target.cluster.paths), on: target.name)]
            + NewRuntime.facts(on: target.name)
            + (Self.checks + Self.fixes + [CheckFirewall.self]).flatMap { $0.init().facts(on: target) }
    }

    /// What the host gets.
    private struct Setup {
        let images: KubeadmImages
        let endpoint: EndpointEntry
        /// The driver of the cluster's kubelets; nil for a rebuilt master and an etcd host, whose kubelets have their own.
        let cgroupDriver: String?
    }

    private func setup(of host: Host, _ facts: any FactReader) async throws -> Setup {
        let cluster = facts.cluster
        let images: KubeadmImages
        let name: String
        var owner = isRebuild == true ? EndpointEntry.Owner.existingCluster(master: nil) : .newCluster
        var driver = NewRuntime.usualDriver
        if let version {
            images = KubeadmImages(version: version, registry: registry, etcdTag: etcdImageTag, dnsTag: corednsImageTag)
            name = isRebuild == true ? endpoint : try cluster.endpoint(endpoint)
            if isRebuild != true, let first = cluster.hosts(in: .master).first {
                driver = try await NewRuntime(on: first.name, facts).driver
            }
        } else {
            let api = try await KubernetesAPI.chosen(facts)
            let known = BlockYAML(try await ConfigMapText.kubeadm(api).read(facts))
            images = try KubeadmImages(known, registry: registry)
            name = (known["controlPlaneEndpoint"] ?? "").hostOfURL
            owner = .existingCluster(master: api.master.name)
            driver = BlockYAML(try await ConfigMapText.kubelet(api).read(facts))["cgroupDriver"] ?? driver
        }
        let entry = try await EndpointEntry(for: host.isNode ? name : "", on: host.name, of: owner, facts)
        return Setup(images: images, endpoint: entry, cgroupDriver: host.isNode && isRebuild != true ? driver : nil)
    }

    /// Which of kubeadm's images the host runs.
    ///
    /// A rebuilt master, and an etcd host of a running cluster, take their images from manifests instead.
    private func ownImages(of host: Host, in cluster: Cluster) -> [String] {
        if isRebuild == true { return ["pause"] }
        guard host.isNode else { return version == nil ? ["pause"] : ["pause", "etcd"] }
        let ofNodes = ["pause", "kube-proxy", "coredns"]
        guard host.has(.master) else { return ofNodes }
        return ofNodes + ["kube-apiserver", "kube-controller-manager", "kube-scheduler"]
            + (cluster.topology == .stacked ? ["etcd"] : [])
    }

    private func furtherImages(of host: Host) -> [String] { host.isNode ? images ?? [] : [] }

    /// etcd listens at the cluster address, and if another machine has that address, the member there may still be alive.
    private func requireOwnAddress(of host: Host, _ facts: any FactReader) async throws {
        guard facts.cluster.etcdHosts.contains(host), let address = IPAddress(host.clusterAddress) else { return }
        let own = try await facts.read(HostAddresses(facts.cluster.paths), on: host.name)
        guard own.isKnown, own.places(address).isEmpty else { return }
        throw OperatorMessage.refusal(
            "its etcd would listen at \(address), which is not an address of this host",
            next: "correct its clusterAddress in the inventory"
        )
    }

    /// `SystemRules` says whether a host may have cgroup v1 or an old kernel, in the step that knows its kubelet's configuration.
    private static var checksOfEmptyHost: [any PreflightCheck] {
        var system = CheckOS()
        system.ignoresVersion = true
        return checks.map { $0 == CheckOS.self ? system : $0.init() }
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let host = try target.requiredHost
        if !host.isNode {
            let leftovers = try await facts.leftovers(on: host.name)
            if version == nil, leftovers.isUnusedEtcdHost {
                try await requireOwnAddress(of: host, facts)
                return .noop("already prepared by an earlier run")
            }
            try leftovers.requireEmpty(next: ClusterLeftovers.adviceForEtcdHost)
        } else if try await facts.isNode(host, creating: version != nil) {
            return .noop("already a node")
        }
        guard IPAddress(host.clusterAddress) != nil else {
            throw OperatorMessage.refusal(
                "kubeadm needs the host's IP address",
                next: "set its clusterAddress in the inventory"
            )
        }
        try await requireOwnAddress(of: host, facts)
        try await facts.requireRuntimeClient(on: host.name)
        if let version, rebuiltAllowsCgroupV1 == false,
            let obstacle = try await SystemRules.cgroupsOfCopiedKubelet(on: host, for: version, facts)
        {
            return .blocked([obstacle].refusal())
        }
        var changes: [PlannedChange] = []
        for check in try Self.checksOfEmptyHost
            + Self.fixes.map({ try $0.init(parameters: ["fix": .bool(true)]) })
        {
            switch try await check.verdict(UnboundFacts(facts), on: target) {
            case .blocked(let message): return .blocked(message)
            case .change(let fixes): changes += fixes
            default: break
            }
        }
        try await FirewallRefusal(newcomer: host, facts: facts).require(\.vital, among: facts.cluster.hosts)
        // A rebuild has no API that could tell the pod range.
        if host.isNode, isRebuild != true {
            changes += try await PodForwarding.require(on: host, facts) {
                version == nil ? try await UnboundFacts(facts).podRanges() : [try CIDR(facts.cluster.podRange)]
            }
        }
        let setup = try await setup(of: host, facts)
        let wanted = setup.images
        let runtime = try await NewRuntime(on: host.name, facts)
        let api = version == nil && host.isNode ? try await KubernetesAPI.chosen(facts) : nil
        var ofMaster: NewRuntime?
        if let api { ofMaster = try await NewRuntime(on: api.master.name, facts) }
        if let ignored = try runtime.requireIntended(like: ofMaster, facts.ignored) {
            changes.append(PlannedChange(ignored))
        }
        try runtime.requireOneThatServes()
        try runtime.requireFit(for: wanted.version, driver: setup.cgroupDriver)
        if let api {
            try await KubeletResolver(joining: target, through: api, facts).require(on: host.name, facts)
        }
        var installation = "install and hold Kubernetes \(wanted.version)"
        if let binaries = await plainBinaries(on: host.name, facts) {
            let source = BinarySource(for: host.name, facts)
            let lack = try await source.lack(of: binaries.lacking(wanted.version), wanted.version)
            changes += try facts.warnings(orRefusal: .packageRepository, lack)
            installation = "install the binaries of Kubernetes \(wanted.version) from \(source.description)"
        } else if !repository.isEmpty {
            changes += try await facts.require(wanted.version, in: RepositoryURL(repository), on: host.name)
        }
        let own = host.has(.master) ? ["\(wanted.registry)/kube-apiserver:\(wanted.version.tag)"] : []
        changes += try await facts.require(images: own + furtherImages(of: host), on: host.name)
        return .change(
            changes + setup.endpoint.changes + [
                PlannedChange(
                    "\(installation), set up containerd unless a runtime is set up, pull images from \(wanted.registry)",
                    diff: furtherImages(of: host).map { "  and \($0)" }
                )
            ]
        )
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let host = try context.target.requiredHost
        let cluster = context.cluster
        let wanted = try await setup(of: host, context.facts)
        try await context.facts.leftovers(on: host.name).requireEmpty()
        try await context.guarded(
            RemoteCommand(Script.installPrograms, ["curl", "gpg", "openssl", "ping"]),
            part: "tools",
            deadline: PackageManager.timeout
        )
        for check in Self.fixes
        where cluster.policy(of: check.name).fix && cluster.policy(of: check.name).severity != .off {
            guard case .fixable(_, _, let fix) = try await check.init().assess(context.freshFacts(), on: host) else {
                continue
            }
            try await context.output(of: fix, deadline: .minutes(5))
        }
        try await installPackages(wanted.images.version, context)
        if !wanted.endpoint.name.isEmpty {
            let entry = [wanted.endpoint.name, wanted.endpoint.address ?? ""]
            try await context.output(of: RemoteCommand(Script.endpointEntry, entry))
        }
        context.progress("sets up the runtime, and pulls images")
        let arguments = [
            wanted.images.configuration, ownImages(of: host, in: cluster).joined(separator: "|"),
            wanted.cgroupDriver ?? rebuiltDriver ?? NewRuntime.usualDriver,
        ]
        try await context.guarded(
            RemoteCommand(Script.prepareNode, arguments + furtherImages(of: host)),
            deadline: .minutes(30)
        )
        // A containerd that was not installed when the plan was made could not be asked then.
        try await NewRuntime(on: host.name, context.freshFacts())
            .requireFit(for: wanted.images.version, driver: wanted.cgroupDriver)
        return StepNote()
    }

    /// A host keeps plain binaries if its operator has set up the kubelet that way.
    private func plainBinaries(on host: HostName, _ facts: any FactReader) async -> PlainBinaries? {
        await PlainBinaries(on: host, facts) ?? rebuiltKubelet.map(PlainBinaries.init(kubelet:))
    }

    private func installPackages(_ wanted: KubernetesVersion, _ context: StepContext) async throws {
        // A rebuild must send the same command when an earlier attempt has already installed the kubelet.
        var binaries = rebuiltKubelet.map(PlainBinaries.init(kubelet:))
        if binaries == nil { binaries = try await PlainBinaries(in: context) }
        if let binaries {
            _ = try await binaries.install(Self.packages, wanted, in: context)
            return
        }
        let own = try await context.facts.read(KubernetesPackages(), on: context.target.name)
        if Self.packages.contains(where: { own.version(of: $0) != wanted }) {
            var url = RepositoryURL(repository)
            if repository.isEmpty, version == nil {
                let master = try await KubernetesAPI.chosen(context.facts).master
                let known = try await context.facts.read(KubernetesRepository(for: wanted), on: master.name)
                if known.manager == own.manager {
                    url = known.entry(toward: wanted.minor)?.url ?? url
                    try await context.copy(["/etc/apt/keyrings/kubernetes-apt-keyring.gpg"], from: master)
                }
            }
            let arguments = [
                context.run.text, "\(wanted.minor)", wanted.description,
                url.ofMinor(wanted.minor).withLogin,
            ]
            try await context.guarded(
                RemoteCommand(Script.configureRepository, arguments),
                part: "repository",
                deadline: PackageManager.timeout
            )
        }
        _ = try await PackageManager.install(Self.packages, wanted, in: context)
    }
}

import BackupStore
import ClusterModel
import RunEngine

/// `rebuild.prepare`: `node.prepare` with the versions and the registry that a lost master had, and its runtime's files.
///
/// A master that had no packages gets its own unit of the kubelet, and the binaries of Kubernetes and of etcd's unit.
struct PrepareRebuild: RepeatableStep {
    static let kind = "rebuild.prepare"
    static let summary = "Install the packages and images of a backup's version on an empty master"
    static let stepClass = StepClass.guarded

    @Parameter("the backup's id") var backup: String
    @Parameter("the age identity file on the admin machine, for an encrypted backup") var identity = ""
    @Parameter("address of the package repository (default: the host's, or the official one)") var repository = ""

    private static let otherRuntimes = ["crio.sock", "cri-dockerd.sock"]

    func facts(on target: StepTarget) -> [FactRequest] { (try? PrepareNode(parameters: [:]))?.facts(on: target) ?? [] }

    /// The step pulls the images that the manifests name, and not kubeadm's defaults, which the registry may not have.
    private func preparation(_ plane: LostControlPlane, _ target: StepTarget) throws -> PrepareNode {
        let old = try plane.succession(of: target.name).old
        guard let version = KubernetesVersion(old.apiServer.imageTag) else {
            throw OperatorMessage.refusal(
                "the tag of \(old.host)'s API server, '\(old.apiServer.imageTag)', is not a version"
            )
        }
        let image = old.apiServer.fields["image"] ?? ""
        var step = try PrepareNode(parameters: [
            "version": .string(version.description), "repository": .string(repository),
            "registry": .string(image.split(separator: "/").dropLast().joined(separator: "/")),
            "endpoint": .string(IPAddress(plane.endpoint.hostOfURL) == nil ? plane.endpoint.hostOfURL : ""),
        ])
        step.isRebuild = true
        step.rebuiltKubelet = old.kubelet.plainBinary(in: target.cluster)
        step.rebuiltDriver = Self.cgroupDriver(of: old)
        step.rebuiltAllowsCgroupV1 = BlockYAML(Self.kubeletConfiguration(of: old))["failCgroupV1"] == "false"
        step.images = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"].compactMap { pod in
            let manifest = old.files.text(of: "\(target.cluster.paths.kubernetes)/manifests/\(pod).yaml") ?? ""
            return (try? JSONValue(yaml: manifest))?["spec", "containers"]?.arrayValue?.first?["image"]?
                .stringValue
        }
        return step
    }

    private static func kubeletConfiguration(of master: LostControlPlane.Master) -> String {
        master.files.text(of: master.kubelet.configuration) ?? ""
    }

    /// Old releases of kubeadm set the driver with a flag, which overrides the configuration file.
    static func cgroupDriver(of master: LostControlPlane.Master) -> String? {
        master.kubelet.flags.values(of: "cgroup-driver").min()
            ?? BlockYAML(kubeletConfiguration(of: master))["cgroupDriver"]
    }

    private static func uses(_ socket: String, _ master: LostControlPlane.Master) -> Bool {
        ["kubeadm-flags.env", "instance-config.yaml", "config.yaml"].contains {
            master.files.text(of: "/var/lib/kubelet/\($0)")?.contains(socket) == true
        }
    }

    private func files(_ plane: LostControlPlane, _ target: StepTarget) throws -> RebuiltFiles {
        RebuiltFiles(for: try plane.succession(of: target.name), in: plane, paths: target.cluster.paths)
    }

    private func containerd(_ plane: LostControlPlane, _ target: StepTarget) throws -> RebuiltContainerd? {
        let old = try plane.succession(of: target.name).old
        guard !Self.otherRuntimes.contains(where: { Self.uses($0, old) }) else { return nil }
        return RebuiltContainerd(among: try files(plane, target))
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let plane = try await LostControlPlane(backup: backup, identity: identity, facts, target)
        let old = try plane.succession(of: target.name).old
        let sockets = try await UnboundFacts(facts).read(ContainerRuntime(), on: target.name).sockets.map(\.path)
        for runtime in Self.otherRuntimes
        where Self.uses(runtime, old) != sockets.contains(where: { $0.hasSuffix(runtime) }) {
            throw OperatorMessage.refusal(
                "only one of \(old.host) and this host has the container runtime at \(runtime)",
                next: "give it the old master's runtime; Rollbook installs containerd only"
            )
        }
        var flags = old.kubelet.flags
        if let program = old.kubelet.plainBinary(in: facts.cluster) {
            try await old.kubelet.requireRoom(forPlainBinary: program, on: target.name, facts)
        } else {
            flags = try files(plane, target).kubeletFlags(
                beside: try await facts.read(KubeletUnitFlags.files, on: target.name),
                manager: try await UnboundFacts(facts).read(KubernetesPackages(), on: target.name).manager
            )
        }
        let resolver = KubeletResolver(in: Self.kubeletConfiguration(of: old), flags: flags)
        if old.files.text(of: resolver.path) == nil { try await resolver.require(on: target.name, facts) }
        let decision = try await preparation(plane, target).decide(facts, on: target)
        guard case .change(var changes) = decision else { return decision }
        if let containerd = try containerd(plane, target) { changes.append(containerd.change) }
        if old.kubelet.plainBinary(in: facts.cluster) != nil {
            changes.append(
                PlannedChange(
                    "write the old master's unit of the kubelet",
                    diff: [
                        "- no backup has crictl or the CNI binaries: your CNI plugin or your installer must bring them"
                    ]
                )
            )
        }
        if let etcd = old.etcdUnit {
            changes.append(try await etcd.change(on: target.name, from: plane.manifest, facts))
        }
        return .change(changes)
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let plane = try await LostControlPlane(backup: backup, identity: identity, context.facts, context.target)
        try await context.facts.leftovers(on: context.target.name).requireEmpty()
        try await context.output(
            of: RemoteCommand(Script.rebuildFiles, ["keep"]),
            input: RebuiltFiles.packed(try files(plane, context.target).ofRuntime)
        )
        let old = try plane.succession(of: context.target.name).old
        if old.kubelet.plainBinary(in: context.cluster) != nil, let unit = old.kubelet.unit {
            // `rebuild.master` enables it.
            try await context.output(
                of: RemoteCommand(Script.rebuildFiles, ["replace"]),
                input: RebuiltFiles.packed(unit.unitFiles)
            )
        }
        try await old.etcdUnit?.installBinaries(from: plane.manifest, context)
        let note = try await containerd(plane, context.target)?.setAsideIfUnreadable(context)
        _ = try await preparation(plane, context.target).perform(context)
        return note ?? StepNote()
    }
}

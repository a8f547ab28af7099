import ClusterModel
import RunEngine

/// kubeadm, the kubelet and kubectl on a node that has them as plain files; the counterpart of `PackageManager`.
struct PlainBinaries {
    static let names = ["kubeadm", "kubelet", "kubectl"]

    /// The paths of the binaries that the node has or gets, by name.
    private let files: [String: String]
    private let versions: [String: KubernetesVersion]

    /// Returns nil for a node with packages, and for an empty host.
    init?(_ found: KubernetesPackages.Value) {
        guard found.hasPlainBinaries else { return nil }
        files = Dictionary(found.packages.compactMap { one in one.file.map { (one.name, $0) } }) { $1 }
        versions = Dictionary(files.keys.compactMap { name in found.version(of: name).map { (name, $0) } }) { $1 }
    }

    /// Returns nil also if the host cannot be read; the next fact of that host then says why.
    init?(on host: HostName, _ facts: any FactReader) async {
        guard case .seen(let found) = await UnboundFacts(facts).look(at: KubernetesPackages(), on: host) else {
            return nil
        }
        self.init(found)
    }

    /// The same for a step that is about to install something, and so must not guess.
    init?(in context: StepContext) async throws {
        self.init(try await UnboundFacts(context.facts).read(KubernetesPackages(), on: context.target.name))
    }

    /// For an empty host, whose kubelet's unit starts this file.
    init(kubelet: String) {
        let folder = kubelet.hasPrefix("/usr/bin/") ? "/usr/bin" : "/usr/local/bin"
        files = ["kubelet": kubelet, "kubeadm": folder + "/kubeadm", "kubectl": folder + "/kubectl"]
        versions = [:]
    }

    /// The binaries that the node has, and that are of another version.
    func differing(from version: KubernetesVersion) -> [String] {
        Self.names.filter { files[$0] != nil && versions[$0] != version }
    }

    /// The same, with the binaries that the node does not have at all.
    func lacking(_ version: KubernetesVersion) -> [String] { Self.names.filter { versions[$0] != version } }

    /// The commands as a plan shows them.
    func preview(_ names: [String], _ version: KubernetesVersion) -> [String] {
        names.map { "install \(FetchedPrograms.path(of: $0, version)) \(file(of: $0))" }
    }

    private func file(of name: String) -> String { files[name] ?? "/usr/local/bin/\(name)" }

    /// Like `PackageManager.install`: a name with a question mark is left alone where it is not a plain binary.
    func install(
        _ names: [String],
        _ version: KubernetesVersion,
        in context: StepContext
    ) async throws -> [String: KubernetesVersion] {
        let wanted = names.filter { !$0.hasPrefix("?") || files[String($0.dropFirst())] != nil }
        let all = Dictionary(wanted.map { (String($0.trimmingPrefix("?")), version) }) { $1 }
        return PackageManager.previous(in: try await replace(all, noting: context.run.text, part: "package", context))
    }

    /// Installs versions by name, older ones too.
    func install(_ versions: [String: KubernetesVersion], part: String, in context: StepContext) async throws {
        _ = try await replace(versions, noting: "", part: part, context)
    }

    private func replace(
        _ wanted: [String: KubernetesVersion],
        noting run: String,
        part: String,
        _ context: StepContext
    ) async throws -> String {
        let all = wanted.sorted { $0.key < $1.key }
        let now = try await context.freshFacts().read(KubernetesPackages(), on: context.target.name)
        for (name, version) in all where now.file(of: name) == nil || now.version(of: name) != version {
            try await BinarySource.fetch([name], version, in: context)
        }
        context.progress("installing \(all.map { "\($0) \($1)" }.listed)")
        let command = RemoteCommand(Script.replaceBinaries, [run] + all.flatMap { [$0, $1.description, file(of: $0)] })
        return try await context.guarded(command, part: part, deadline: .minutes(5)).text
    }
}

/// Installs Kubernetes on the step's host in the way that the host already has it.
extension StepContext {
    /// Returns the versions that the host had before the run first changed them.
    func install(_ names: [String], _ version: KubernetesVersion) async throws -> [String: KubernetesVersion] {
        guard let binaries = try await PlainBinaries(in: self) else {
            return try await PackageManager.install(names, version, in: self)
        }
        return try await binaries.install(names, version, in: self)
    }

    /// Installs versions by name, older ones too.
    func install(_ versions: [String: KubernetesVersion]) async throws {
        guard let binaries = try await PlainBinaries(in: self) else {
            return try await PackageManager.install(versions, in: self)
        }
        try await binaries.install(versions, part: "package", in: self)
    }

    func installNewestKubeadm(ofMinor minor: Int) async throws {
        let part = "package-\(minor)"
        guard let binaries = try await PlainBinaries(in: self) else {
            return try await PackageManager.install(["kubeadm=newest"], ofMinor: minor, part: part, in: self)
        }
        let newest = try await BinarySource(for: target.name, facts).newest(ofMinor: minor)
        try await binaries.install(["kubeadm": newest], part: part, in: self)
    }
}

extension KubernetesPackages.Value {
    /// Refuses a node whose kubelet is a plain binary, and whose kubeadm is something else.
    func requireReplaceableKubeadm() throws(OperatorMessage) {
        guard hasPlainBinaries, kubeadm != nil, file(of: "kubeadm") == nil else { return }
        throw .refusal(
            "its kubelet is a plain binary, but its kubeadm is a script or belongs to a package",
            next: "put the binary of kubeadm into /usr/local/bin"
        )
    }

    /// The commands that install a version on this host, as a plan shows them.
    func preview(_ names: [String], _ version: KubernetesVersion, manager: PackageTool) -> [String] {
        PlainBinaries(self)?.preview(names, version)
            ?? PackageManager.preview(names, version: version.description, manager: manager)
    }
}

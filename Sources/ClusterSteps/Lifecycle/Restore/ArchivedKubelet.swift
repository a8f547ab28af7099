import BackupStore
import ClusterModel
import RunEngine

/// How a lost master's kubelet was started.
struct ArchivedKubelet {
    private static let ofPackage = "/usr/bin/kubelet"
    private static let ofKubeadm = "/var/lib/kubelet/config.yaml"

    /// Nil if the backup lacks it.
    let unit: ArchivedUnit?
    let flags: KubeletUnitFlags
    /// The path of its configuration.
    let configuration: String

    init(in files: ArchivedFiles) {
        unit = ArchivedUnit("kubelet", in: files)
        flags = KubeletUnitFlags(texts: unit?.texts ?? [files.text(of: KubeletUnitFlags.ofKubeadm) ?? ""])
        configuration = flags.values(of: "config").sorted().first { files.text(of: $0) != nil } ?? Self.ofKubeadm
    }

    /// Where the new master gets the kubelet as a plain binary, with the old unit; nil if it gets packages.
    ///
    /// Packages are preferred, because the hosts that have worked with them need no other source.
    func plainBinary(in cluster: Cluster) -> String? {
        guard let unit, let program = unit.program, unit.startsBinary(named: "kubelet") else { return nil }
        let isOwn: (String?) -> Bool = { $0?.hasPrefix(ArchivedUnit.folderOfOperator) == true }
        let readsFlagsOfKubeadm = unit.environmentFiles.contains(KubeletUnitFlags.ofKubeadm)
        if isOwn(unit.paths.first), !readsFlagsOfKubeadm, configuration != Self.ofKubeadm { return program }
        // A rebuild restores the operator's drop-ins, and this one would not start the package's binary.
        let isNamedByDropIn = isOwn(unit.fileOfProgram) && unit.fileOfProgram != unit.paths.first
        if program != Self.ofPackage, isNamedByDropIn { return program }
        let wasNoPackage = program != Self.ofPackage || isOwn(unit.paths.first)
        return wasNoPackage && cluster.binaries != nil ? program : nil
    }

    /// Refuses a host on which systemd would start another kubelet than the old unit names.
    func requireRoom(forPlainBinary program: String, on host: HostName, _ facts: any FactReader) async throws {
        let packages = try await UnboundFacts(facts).read(KubernetesPackages(), on: host)
        if packages.version(of: "kubelet") != nil, !packages.hasPlainBinaries {
            throw OperatorMessage.refusal(
                "it has the package kubelet, but the old master's own unit starts \(program)",
                next: "remove the packages kubelet and kubeadm from \(host)"
            )
        }
        let dropIns = try await facts.read(KubeletUnitFlags.files, on: host).filter { path, text in
            path.hasPrefix(KubeletUnitFlags.dropIns) && path.hasSuffix(".conf") && unit?.paths.contains(path) != true
                && text.lines.contains { $0.hasPrefix("ExecStart=") }
        }
        guard let other = dropIns.keys.min() else { return }
        throw OperatorMessage.refusal(
            "its \(other) would override the old master's unit of the kubelet",
            next: "remove that file from \(host)"
        )
    }
}

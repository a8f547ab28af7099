import BackupStore
import ClusterModel
import RunEngine

/// What a new host must have for a lost master's settings, beyond the files in the backup.
struct RebuildNeeds {
    /// Folders that static pods mount.
    ///
    /// An archive has no log folders, and a rebuild writes no empty folders.
    private(set) var folders: [String] = []
    /// Log files that static pods mount.
    private(set) var logs: [String] = []
    /// What only the operator can put on the host, with the reason for each path.
    private(set) var fromOperator: [String: String] = [:]
    /// With `protectKernelDefaults`, the kubelet exits at startup unless the kernel already has the values that it expects.
    let protectsKernel: Bool
    /// With `serverTLSBootstrap`, the kubelet serves nothing until its request for a certificate is approved.
    let asksForCertificate: Bool
    /// The kubelet's serving certificate and key, if its settings name them, plus their targets if they are links.
    let servingFiles: [String]
    /// Files of the backup that do not parse, each with the reason.
    ///
    /// These only cause a warning, because a refusal would leave the operator with no way to rebuild from this backup.
    private var unreadable: [String: String] = [:]

    static let sysctlFile = "/etc/sysctl.d/99-rollbook-kubelet.conf"
    static let approval =
        "the masters' kubelets ask for serving certificates: approve them with kubectl get csr, and kubectl certificate approve NAME"
    /// Source: `setupKernelTunables` in Kubernetes' pkg/kubelet/cm/container_manager_linux.go.
    private static let kernelDefaults = [
        "kernel.keys.root_maxbytes=25000000", "kernel.keys.root_maxkeys=1000000", "kernel.panic=10",
        "kernel.panic_on_oops=1", "vm.overcommit_memory=1", "vm.panic_on_oom=0",
    ]

    /// The paths of runc that containerd's configuration names; a distribution's package has it elsewhere.
    private let runtimes: [String]

    private let files: ArchivedFiles

    init(of old: LostControlPlane.Master, paths: ClusterPaths) {
        files = old.files
        let ofContainerd = old.files.text(of: "/etc/containerd/config.toml")?.lines.filter(BlockYAML.isCode) ?? []
        runtimes = ofContainerd.compactMap { $0.firstMatch(of: /BinaryName *= *["'](\/[^"']*\/runc)["']/) }.map {
            String($0.1)
        }
        var configuration = JSONValue.null
        do { configuration = try JSONValue(yaml: old.files.text(of: old.kubelet.configuration) ?? "") } catch {
            unreadable[old.kubelet.configuration] = error.event
        }
        let texts = Dictionary(
            old.files.archive.entries.map { ($0.absolutePath, old.files.text(of: $0.absolutePath) ?? "") }
        ) { $1 }
        let units = [PackageTool.apt, .dnf].map { KubeletUnitFlags(among: texts, manager: $0) } + [old.kubelet.flags]
        func setting(_ key: String, or flag: String) -> [String] {
            let given = units.flatMap { $0.values(of: flag).sorted() }.uniqued
            return given.isEmpty ? [configuration[key]?.stringValue].compactMap(\.self) : given
        }
        protectsKernel = setting("protectKernelDefaults", or: "protect-kernel-defaults").contains("true")
        asksForCertificate = setting("serverTLSBootstrap", or: "rotate-server-certificates").contains("true")
        let named =
            setting("tlsCertFile", or: "tls-cert-file") + setting("tlsPrivateKeyFile", or: "tls-private-key-file")
        servingFiles = (named + named.compactMap { old.files.archive.file(at: $0)?.absolutePath }).uniqued

        let ofPlugins = ["image-credential-provider-config", "image-credential-provider-bin-dir"].flatMap { flag in
            units.flatMap { $0.values(of: flag) }
        }
        for path in servingFiles + ofPlugins { require(path, because: "the kubelet's settings name it") }
        let pods = texts.filter { $0.key.hasPrefix("\(paths.kubernetes)/manifests/") && !$0.value.isEmpty }
        var mountsOfOtherPods: [String] = []
        for (path, manifest) in pods.sorted(by: { $0.key < $1.key }) {
            let mounts = hostPaths(of: manifest, in: path)
            addNeeds(ofMounts: mounts, in: path)
            addNeeds(ofFlagsIn: manifest, in: path)
            if !path.hasSuffix("/kube-apiserver.yaml") { mountsOfOtherPods += mounts.map(\.path) }
        }
        addKMSSockets(of: old.apiServer, besideMounts: mountsOfOtherPods)
    }

    /// The arguments of the script; empty if it has nothing to do.
    var scriptValues: [String] {
        (protectsKernel ? Self.kernelDefaults.map { "sysctl:\($0)" } : []) + folders.map { "folder:\($0)" }
            + logs.map { "file:\($0)" } + runtimes.map { "runc:\($0)" }
    }

    func lines(isSameHost: Bool) -> [String] {
        let ofOldHost = servingFiles.prefix(isSameHost ? 0 : 1).map {
            "- \($0) has the old master's name and address: issue a new one, or kubectl logs and exec may fail there"
        }
        let unknown = unreadable.sorted { $0.key < $1.key }.map { path, reason in
            "- the backup's \(path) cannot be read (\(reason)): check yourself that the host has what this file needs"
        }
        return ofOldHost + unknown
            + (protectsKernel
                ? ["+ \(Self.sysctlFile), with the kernel's values that protectKernelDefaults requires"] : [])
            + (folders + logs).map { "  and if the host has none, an empty \($0), which a static pod mounts" }
            + runtimes.map { "  and if the host has none, a link \($0) to its runc, for containerd's configuration" }
            + (asksForCertificate ? ["- afterwards, \(Self.approval)"] : [])
    }

    /// Refuses a host on which the kubelet or a static pod could not start.
    func require(on host: HostName, _ facts: any FactReader) async throws {
        guard !fromOperator.isEmpty,
            let path = try await facts.read(MissingPaths(among: fromOperator.keys.sorted()), on: host).first
        else { return }
        throw OperatorMessage.refusal(
            "neither \(host) nor the backup has \(path), and \(fromOperator[path] ?? "the old master needed it")",
            next: "install on \(host) what provides that path, then plan again"
        )
    }

    private mutating func require(_ path: String, because reason: String) {
        guard path.hasPrefix("/"), files.text(of: path) == nil, !hasFiles(below: path) else { return }
        fromOperator[path] = reason
    }

    private func hasFiles(below folder: String) -> Bool {
        files.archive.entries.contains { $0.type == .file && $0.absolutePath.hasPrefix(folder + "/") }
    }

    private mutating func hostPaths(of manifest: String, in file: String) -> [(path: String, type: String)] {
        var volumes: [JSONValue] = []
        do { volumes = try JSONValue(yaml: manifest)["spec", "volumes"]?.arrayValue ?? [] } catch {
            unreadable[file] = error.event
        }
        return volumes.compactMap { volume in
            volume["hostPath", "path"]?.stringValue.map {
                ($0.replacing(/(.)\/+$/) { $0.1 }, volume["hostPath", "type"]?.stringValue ?? "")
            }
        }
    }

    private mutating func addNeeds(ofMounts mounts: [(path: String, type: String)], in file: String) {
        let name = file.split(separator: "/").last.map(String.init) ?? file
        for (path, type) in mounts {
            switch type {
            case "Directory": if !hasFiles(below: path), !folders.contains(path) { folders.append(path) }
            case "File" where path.hasPrefix("/var/log/") || path.hasSuffix(".log"): logs.append(path)
            case "File", "Socket", "CharDevice", "BlockDevice": require(path, because: "\(name) mounts it")
            default: break
            }
        }
    }

    /// Checks only Kubernetes' own components, because only for them is such a flag known to name a file that they read.
    private mutating func addNeeds(ofFlagsIn manifest: String, in file: String) {
        let programs = ControlPlaneSettings.Component.allCases.map(\.program)
        guard let program = programs.first(where: { file.hasSuffix("/\($0).yaml") }) else { return }
        let settings: ComponentSettings
        do { settings = try ComponentSettings(manifest: manifest, program: program) } catch {
            return note(unreadable: file, error)
        }
        for (flag, values) in settings.flags
        where (flag.hasSuffix("-file") || flag.hasSuffix("config")) && flag != "log-file" {
            for path in values.compactMap(settings.hostPath) {
                require(path, because: "--\(flag) of \(program) names it")
            }
        }
    }

    /// Requires the sockets of KMS plugins that ran as units.
    ///
    /// A plugin that is a static pod is restored with the other manifests.
    private mutating func addKMSSockets(of apiServer: ComponentSettings, besideMounts mounts: [String]) {
        guard let inner = apiServer.flags["encryption-provider-config"]?.last else { return }
        let file = apiServer.hostPath(of: inner) ?? inner
        let keys: DecryptionKeys
        do { keys = try DecryptionKeys(files.text(of: file)) } catch { return note(unreadable: file, error) }
        let mounted = mounts.filter { !hasFiles(below: $0) }
        for socket in keys.kmsSockets.compactMap(apiServer.hostPath)
        where !mounted.contains(where: { socket.hasPrefix($0 + "/") }) {
            require(socket, because: "it is the socket of the KMS plugin, without which no Secret can be read")
        }
    }

    private mutating func note(unreadable file: String, _ error: any Error) {
        unreadable[file] = (error as? OperatorMessage)?.event ?? "\(error)"
    }
}

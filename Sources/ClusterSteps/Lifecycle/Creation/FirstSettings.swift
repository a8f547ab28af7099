import ClusterModel
import RunEngine

/// The settings of a new control plane: Rollbook's audit log and encryption, overridden by the operator's settings file.
struct FirstSettings {
    typealias Part = ControlPlaneSettings.Part

    static let keyFile = "/etc/kubernetes/enc/encryption.yaml"
    private static let policyFile = "/etc/kubernetes/audit/rollbook-policy.yaml"
    private static let logFolder = "/var/log/kubernetes/audit"

    /// Logs who did what to which object, without bodies (they may contain credentials), health checks and lease renewals.
    private static let policy = """
        apiVersion: audit.k8s.io/v1
        kind: Policy
        omitStages: [RequestReceived]
        rules:
          - level: None
            nonResourceURLs: ["/healthz*", "/livez*", "/readyz*", /version]
          - level: None
            verbs: [get, update]
            resources: [{ group: coordination.k8s.io, resources: [leases] }]
          - level: Metadata

        """

    /// The settings of the components that run on the masters.
    let parts: [Part]
    /// Whether Rollbook generates an encryption key for the cluster.
    let makesKey: Bool
    private let paths: ClusterPaths

    init(_ own: ControlPlaneSettings?, auditLog: Bool, encryptSecrets: Bool, in cluster: Cluster) {
        var server = own?.part(.apiServer) ?? Part(.apiServer)
        makesKey = encryptSecrets && !server.mentions("encryption-provider-config")
        if makesKey {
            server.flags["encryption-provider-config"] = Self.keyFile
            server.mountUnlessMounted("enc", at: "/etc/kubernetes/enc")
        }
        if auditLog { Self.completeAudit(of: &server) }
        let others = (own?.parts ?? []).filter { $0.component != .apiServer }
        parts = [server] + others.filter { $0.component != .etcd || cluster.topology == .stacked }
        paths = cluster.paths
    }

    /// An audit log needs both a policy and a destination, so this adds whichever the operator has not given.
    private static func completeAudit(of server: inout Part) {
        if !server.mentions("audit-policy-file") {
            server.flags["audit-policy-file"] = policyFile
            server.files[policyFile] = policy
            server.mountUnlessMounted("audit", at: "/etc/kubernetes/audit")
        }
        if !server.mentions("audit-log-path"), !server.mentions("audit-webhook-config-file") {
            server.flags["audit-log-path"] = logFolder + "/audit.log"
            server.mountUnlessMounted("audit-log", at: logFolder, isReadOnly: false)
        }
        guard server.flags["audit-log-path"]?.hasPrefix("/") == true else { return }
        let rotation = ["audit-log-maxage": "30", "audit-log-maxbackup": "3", "audit-log-maxsize": "100"]
        for (flag, value) in rotation where !server.mentions(flag) { server.flags[flag] = value }
    }

    /// The contents of the files, by their paths on the masters.
    var files: [String: String] { parts.reduce(into: [:]) { $0.merge($1.files) { $1 } } }

    /// Refuses settings that would keep a component from starting, or that would lose its log.
    ///
    /// - Returns: the paths on the masters of the files that flags name, and that neither the settings nor kubeadm provide.
    func expectedFiles() throws -> [String] {
        var expected: [String] = []
        for part in parts {
            for (flag, values) in part.allFlags.sorted(by: { $0.key < $1.key }) {
                for path in values where path.hasPrefix("/") {
                    if flag == "audit-log-path" { try requireWritable(path, for: part) }
                    guard flag.hasSuffix("-file") || flag.hasSuffix("config"), !isKubeadms(path) else { continue }
                    guard let volume = part.volume(holding: path) else { throw unseen(flag, path, part) }
                    expected.append(volume.hostPath + path.dropFirst(volume.mountPath.count))
                }
            }
            if part.component == .apiServer, SettingsHazards.refusesAnonymous(part.allFlags) {
                throw SettingsHazards.unansweredProbes
            }
        }
        return expected.filter { files[$0] == nil && !(makesKey && $0 == Self.keyFile) }
    }

    /// Whether kubeadm itself mounts the path.
    private func isKubeadms(_ path: String) -> Bool {
        let folders = [
            paths.pki, "/etc/ssl/certs", "/etc/pki", "/etc/ca-certificates", "/usr/share/ca-certificates",
            "/usr/local/share/ca-certificates",
        ]
        let kubeconfigs = ["controller-manager.conf", "scheduler.conf"].map { "\(paths.kubernetes)/\($0)" }
        return kubeconfigs.contains(path) || folders.contains { path.hasPrefix($0 + "/") }
    }

    private func unseen(_ flag: String, _ path: String, _ part: Part) -> OperatorMessage {
        .refusal(
            "\(part.component.program) would not see \(path), which \(flag) names",
            next: "add its folder under \(part.component.rawValue).volumes in the settings file"
        )
    }

    private func requireWritable(_ log: String, for server: Part) throws {
        guard server.volume(holding: log)?.readOnly != false else { return }
        throw OperatorMessage.refusal(
            "the audit log \(log) is not on a writable volume, so it would not reach the host's disk",
            next:
                "remove audit-log-path, to use \(Self.logFolder)/audit.log; or add a volume with readOnly: false"
        )
    }
}

extension ControlPlaneSettings.Part {
    fileprivate func mentions(_ flag: String) -> Bool { allFlags[flag] != nil || removedFlags.contains(flag) }

    fileprivate func volume(holding path: String) -> ControlPlaneSettings.Volume? {
        volumes.filter { path == $0.mountPath || path.hasPrefix($0.mountPath + "/") }
            .max { $0.mountPath.count < $1.mountPath.count }
    }

    fileprivate mutating func mountUnlessMounted(_ name: String, at folder: String, isReadOnly: Bool = true) {
        guard !volumes.contains(where: { $0.mountPath == folder }) else { return }
        var volume = ControlPlaneSettings.Volume()
        volume.name = volumes.contains { $0.name == name } ? "rollbook-" + name : name
        (volume.hostPath, volume.mountPath, volume.readOnly) = (folder, folder, isReadOnly)
        volumes.append(volume)
    }
}

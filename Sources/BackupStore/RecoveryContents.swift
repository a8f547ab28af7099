/// An item that is needed to rebuild a control plane as it was, and whether a backup has it.
package struct RecoveryPart: Sendable, Hashable {
    package enum State: String, Sendable, Hashable { case present, missing, notUsed }

    /// The name in JSON output, such as `clusterCAKey`.
    package let key: String
    package let name: String
    package let state: State
}

/// Reports what a verified backup can restore besides etcd's data.
///
/// A missing item does not make the backup bad: with an external CA, no host has the key. But the operator must know about it
/// before a recovery is needed.
enum RecoveryContents {
    /// The files that cannot be recreated without changing the cluster's identity; Kubespray and KubeKey use `ca-key.pem`.
    private static let keys = [
        ("clusterCAKey", "cluster CA key", ["/ca.key"]),
        ("frontProxyCAKey", "front proxy CA key", ["/front-proxy-ca.key"]),
        ("etcdCAKey", "etcd CA key", ["/etcd/ca.key", "/etcd/ssl/ca-key.pem"]),
        ("serviceAccountKey", "service account key", ["/sa.key"]),
    ]

    static let configurationKey = "/registry/configmaps/kube-system/kubeadm-config"
    static let apiServer = "/manifests/kube-apiserver.yaml"

    /// Checks the paths of the archived files, the API server's manifest, and whether etcd has kubeadm's configuration.
    static func parts(files: [String], apiServer: String, hasConfiguration: Bool) -> [RecoveryPart] {
        let found = keys.map { key, name, suffixes in
            let isThere = files.contains { path in
                suffixes.contains(where: path.hasSuffix) && (key != "clusterCAKey" || !path.hasSuffix("/etcd/ca.key"))
            }
            return RecoveryPart(key: key, name: name, state: isThere ? .present : .missing)
        }
        return found + [
            RecoveryPart(
                key: "encryptionConfiguration",
                name: "encryption configuration",
                state: encryption(apiServer).map { name in
                    files.contains { $0.hasSuffix("/" + name) } ? .present : .missing
                } ?? .notUsed
            ),
            RecoveryPart(key: "kubeadmConfig", name: "kubeadm-config", state: hasConfiguration ? .present : .missing),
        ]
    }

    /// Returns only the name of the encryption configuration file, because its folder is a path inside the container.
    private static func encryption(_ manifest: String) -> String? {
        let flag = "--encryption-provider-config="
        for line in manifest.split(separator: "\n") {
            guard let start = line.firstRange(of: flag) else { continue }
            return line[start.upperBound...].split(separator: "/").last.map { $0.filter { !" \"'".contains($0) } }
        }
        return nil
    }
}

extension ContentVerification {
    /// What the backup holds besides etcd's data; `hasConfiguration` comes from the restored etcd.
    func recovery(_ manifest: Manifest, hasConfiguration: Bool) async throws(BackupError) -> [RecoveryPart] {
        let archives = manifest.archives.filter { $0.kind == .master || $0.kind == .etcd }
        var apiServer = ""
        for archive in archives where apiServer.isEmpty && archive.entries.contains(where: Self.isAPIServer) {
            apiServer = try await text(of: archive) { $0.hasSuffix(RecoveryContents.apiServer) } ?? ""
        }
        return RecoveryContents.parts(
            files: archives.flatMap(\.entries).filter { $0.type == .file }.map(\.path),
            apiServer: apiServer,
            hasConfiguration: hasConfiguration
        )
    }

    private static func isAPIServer(_ entry: ArchiveEntry) -> Bool { entry.path.hasSuffix(RecoveryContents.apiServer) }
}

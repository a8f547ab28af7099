import BackupStore
import ClusterModel

/// The settings with which a master's API server read etcd, according to the backup's own files.
package struct ArchivedAPIServer: Sendable {
    let master: HostName
    var version: ProgramVersion
    /// The folder of its keys in etcd.
    let root: String
    /// Those of its flags that decide what is stored, and where.
    var flags: [String]
    let keys: Keys

    enum Keys: Sendable, Hashable {
        case notUsed
        /// The manifest names this file, and the backup does not have it.
        case lost(path: String)
        case found(OfflineEncryption)
    }

    private static let storageFlags = [
        "emulated-version", "etcd-prefix", "feature-gates", "runtime-config", "service-cluster-ip-range",
        "service-node-port-range", "storage-media-type",
    ]

    /// `file` gives the text of a file of the master, if the backup has it.
    init(of master: HostName, manifest: String, version fallback: ProgramVersion?, file: (String) -> String?) throws {
        let settings = try ComponentSettings(manifest: manifest, program: "kube-apiserver")
        guard let version = ProgramVersion(settings.imageTag) ?? fallback else {
            throw OperatorMessage(.refused, "the tag of its image, '\(settings.imageTag)', is not a version")
        }
        self.master = master
        self.version = version
        root = RegistryLayout.root(prefix: settings.flags["etcd-prefix"]?.last ?? "/registry")
        flags = Self.storageFlags.flatMap { name in (settings.flags[name] ?? []).map { "--\(name)=\($0)" } }
        if let inner = settings.flags["encryption-provider-config"]?.last, !inner.isEmpty {
            let path = settings.hostPath(of: inner) ?? inner
            keys = file(path).map { .found(OfflineEncryption($0)) } ?? .lost(path: path)
        } else {
            keys = .notUsed
        }
    }

    var encryption: OfflineEncryption? {
        guard case .found(let encryption) = keys else { return nil }
        return encryption
    }

    /// One server for each set of keys that the masters had, newest version first, because during an upgrade only that reads everything.
    static func all(in id: BackupID, of store: BackupStore, _ access: SnapshotAccess) async throws -> [Self] {
        let manifest = try store.manifest(of: id).manifest
        let kept = manifest.apiServer
        var servers: [Self] = []
        for archive in manifest.archives where archive.kind == .master {
            // Operators keep copies of the folder below /etc/kubernetes, too.
            let named = archive.entries.filter { $0.path.hasSuffix("/manifests/kube-apiserver.yaml") }.min {
                $0.path.count < $1.path.count
            }
            guard let master = archive.host, let path = named?.absolutePath else { continue }
            let files = try await store.files(in: archive.file.name, of: id, access) { _ in true }
            func text(_ path: String) -> String? {
                archive.file(at: path).flatMap { files[$0.path] }.map { String(decoding: $0, as: UTF8.self) }
            }
            do {
                servers.append(try Self(of: master, manifest: text(path) ?? "", version: kept?.version, file: text))
            } catch let problem as OperatorMessage {
                throw OperatorMessage(.refused, at: id.text, "\(path) of \(master) cannot be used: \(problem.event)")
            }
        }
        let distinct = withDistinctKeys(servers)
        guard !distinct.isEmpty else {
            throw OperatorMessage(
                .refused,
                at: id.text,
                "the backup has no manifest of an API server, which is needed to read it",
                next: "choose a backup that nightly-backup made: rollbook backups list"
            )
        }
        return distinct
    }

    static func withDistinctKeys(_ servers: [Self]) -> [Self] {
        var seen: Set<Keys> = []
        return servers.sorted { $0.version > $1.version }.filter { seen.insert($0.keys).inserted }
    }
}

/// An EncryptionConfiguration without its KMS providers, which cannot be reached in isolation.
struct OfflineEncryption: Sendable, Hashable {
    let text: String
    /// As the file names them: `secrets`, `widgets.example.com`, `*.apps`, `*.` for the core group, `*.*` for all.
    let resourcesOfKMS: [String]
    private let namesOfKMS: [String]

    /// A file that cannot be parsed stays unchanged, because the API server explains best what is wrong with it.
    init(_ original: String) {
        var top = (try? JSONValue(yaml: original))?.objectValue ?? [:]
        var ofKMS: [String] = []
        var names: [String] = []
        let groups = (top["resources"]?.arrayValue ?? []).map { group -> JSONValue in
            let providers = group["providers"]?.arrayValue ?? []
            let local = providers.filter { $0["kms"]?.objectValue == nil }
            guard local.count < providers.count, var changed = group.objectValue else { return group }
            ofKMS += (group["resources"]?.arrayValue ?? []).compactMap(\.stringValue)
            names += providers.compactMap { $0["kms"]?["name"]?.stringValue }
            changed["providers"] = .array(local.isEmpty ? [.object(["identity": .object([:])])] : local)
            return .object(changed)
        }
        top["resources"] = .array(groups)
        text = ofKMS.isEmpty ? original : String(decoding: CanonicalJSON.bytes(of: .object(top)), as: UTF8.self)
        resourcesOfKMS = ofKMS
        namesOfKMS = names
    }

    /// Divides stored objects into the number of those that a KMS of this file reads, and one example for every other key.
    ///
    /// An encrypted value begins with `k8s:enc:PROVIDER:VERSION:KEY:`.
    func divide(_ keys: [ScratchEtcd.Key]) -> (ofKMS: Int, examples: [String]) {
        var ofKMS = 0
        var examples: [Substring: String] = [:]
        for key in keys {
            let seal = key.beginning.prefixMatch(of: /k8s:enc:([a-z]+):v[0-9]+:([^:]*):/)
            if let seal, seal.1 == "kms", namesOfKMS.contains(String(seal.2)) {
                ofKMS += 1
            } else {
                examples[seal?.0 ?? ""] = key.name
            }
        }
        return (ofKMS, examples.values.sorted())
    }
}

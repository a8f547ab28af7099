import BackupStore
import ClusterModel
import RunEngine

/// How the cluster differs from a backup now; all runbooks that restore something share this comparison.
///
/// Each part is read on demand. No plan relies on these facts, since the restore itself changes them.
struct ChangesSinceBackup {
    /// Which control plane will run on the restored data.
    enum ControlPlane {
        /// The control plane that the masters have now.
        case present
        /// The control plane from before an upgrade, on the same masters.
        case rolledBack
        /// The backup's control plane, on new or reinstalled hosts.
        case rebuilt
    }

    /// The API server of one master, now or in the backup.
    struct APIServer {
        let master: HostName
        let manifest: String
        let settings: ComponentSettings

        init(of master: HostName, manifest: String) throws {
            (self.master, self.manifest) = (master, manifest)
            settings = try ComponentSettings(manifest: manifest, program: "kube-apiserver")
        }

        var version: KubernetesVersion? { KubernetesVersion(settings.imageTag) }

        /// Where its EncryptionConfiguration is on the host; nil if it has none.
        var encryptionFile: String? {
            guard let inner = settings.flags["encryption-provider-config"]?.last, !inner.isEmpty else { return nil }
            return settings.hostPath(of: inner) ?? inner
        }
    }

    let backup: Manifest
    let controlPlane: ControlPlane
    let target: StepTarget
    let facts: any FactReader
    let outlook: any RestoreOutlook
    private let identity: String

    init(
        _ id: String,
        identity: String?,
        for controlPlane: ControlPlane,
        _ facts: any FactReader,
        _ target: StepTarget
    ) throws {
        outlook = try facts.view((any RestoreOutlook).self)
        backup = try outlook.backup(id).manifest
        self.identity = identity ?? ""
        self.controlPlane = controlPlane
        self.facts = UnboundFacts(facts)
        self.target = target
    }

    /// The facts to prefetch, in one round trip for each host.
    static func facts(on target: StepTarget) -> [FactRequest] {
        let paths = target.cluster.paths
        let ofMasters = target.present(target.cluster.hosts(in: .master)).flatMap {
            [
                FactRequest(filesOfMaster(paths), on: $0.name),
                FactRequest(EncryptionConfiguration.fact(paths), on: $0.name),
            ]
        }
        return ofMasters
            + target.present(target.cluster.etcdHosts).flatMap {
                [FactRequest(EtcdInstallation(paths: paths), on: $0.name), FactRequest(LastRestore(), on: $0.name)]
            }
    }

    var masters: [Host] { target.present(facts.cluster.hosts(in: .master)) }
    var members: [Host] { target.present(facts.cluster.etcdHosts) }

    /// Refuses every difference that a restore of all of etcd cannot handle, and returns the plan's lines about the others.
    ///
    /// `encryption.restore-keys` checks the encryption keys, for each master.
    func review() async throws -> [String] {
        var lines = try await versions().review()
        lines += try await space().review()
        if try await hasOtherCAs() {
            lines.append(
                "  the CAs have changed since: the cluster gets the current ones again; afterwards, restart your pods that use the API"
            )
        }
        return try await lines + nodes().lines
    }

    /// The plan's lines for single objects.
    ///
    /// The objects go through the running API servers, so revisions, keys and space do not matter.
    func reviewForObjects() async throws -> [String] {
        var lines = try BackupUse.objects.linesAboutNewer(than: backup, outlook, in: facts.cluster)
        let versions = try await versions()
        if let saved = versions.saved, let present = versions.apiServers.map(\.version).min(),
            present.minor < saved.minor
        {
            lines.append(
                "- the backup is of Kubernetes \(saved), and the cluster runs \(present): the API drops fields that it does not know"
            )
        }
        if try await hasOtherCAs() {
            lines.append("- the cluster's CAs have changed since: kubeconfigs in restored Secrets may no longer work")
        }
        return lines
    }

    // MARK: The backup

    /// The files of the backup's first master that had an API server; nil for a backup without files.
    func savedMaster() async throws -> (files: ArchivedFiles, apiServer: APIServer)? {
        for archive in backup.archives {
            if let found = try await savedMaster(in: archive) { return found }
        }
        return nil
    }

    func savedMaster(in archive: StoredArchive) async throws -> (files: ArchivedFiles, apiServer: APIServer)? {
        let path = Self.manifestPaths(facts.cluster.paths)[0]
        guard archive.kind == .master, archive.file(at: path) != nil, let master = archive.host else { return nil }
        let files = try await facts.files(of: archive, in: backup.id, identity: identity)
        return (files, try APIServer(of: master, manifest: files.text(of: path) ?? ""))
    }

    func snapshot() async throws -> SnapshotSummary {
        var server = try await savedMaster()?.apiServer
        if server == nil { server = try await presentAPIServers().first }
        let root = RegistryLayout.root(prefix: server?.settings.flags["etcd-prefix"]?.last ?? "/registry")
        return try await facts.view((any BackupContents).self)
            .snapshot(of: backup.id, below: root, identity: identity.isEmpty ? nil : identity)
    }

    // MARK: The masters

    private static func manifestPaths(_ paths: ClusterPaths) -> [String] {
        ["\(paths.kubernetes)/manifests/kube-apiserver.yaml", "/var/lib/rollbook-host/parked/kube-apiserver.yaml"]
    }

    private static func caPaths(_ paths: ClusterPaths) -> [String] {
        ["\(paths.pki)/ca.crt", "\(paths.pki)/front-proxy-ca.crt"]
    }

    private static func filesOfMaster(_ paths: ClusterPaths) -> FileTexts {
        FileTexts(manifestPaths(paths) + caPaths(paths), isReliedOn: false)
    }

    /// The files of the masters that can be read.
    ///
    /// A restore of etcd has already refused a master that does not answer.
    private func presentFiles() async -> [(master: HostName, texts: [String: String])] {
        var found: [(master: HostName, texts: [String: String])] = []
        for master in masters {
            let look = await facts.look(at: Self.filesOfMaster(facts.cluster.paths), on: master.name)
            if case .seen(let texts) = look { found.append((master.name, texts)) }
        }
        return found
    }

    func presentAPIServers() async throws -> [APIServer] {
        let paths = Self.manifestPaths(facts.cluster.paths)
        return try await presentFiles().compactMap { master, texts in
            guard let path = paths.first(where: { texts[$0] != nil }) else { return nil }
            do { return try APIServer(of: master, manifest: texts[path] ?? "") } catch let problem as OperatorMessage {
                throw OperatorMessage.refusal(
                    "\(path) of \(master) cannot be used: \(problem.event)",
                    next: "correct it, or copy it from the backup's hosts/\(master).tar"
                )
            }
        }
    }

    /// Whether a CA was replaced or renewed since, so that the restored cluster would publish an old one.
    func hasOtherCAs() async throws -> Bool {
        guard controlPlane != .rebuilt, let present = await presentFiles().first?.texts else { return false }
        guard let saved = try await savedMaster()?.files else {
            let fingerprint = await facts.authority(for: target)?.fingerprint
            return backup.identity.caFingerprint != nil && backup.identity.caFingerprint != fingerprint
        }
        return Self.caPaths(facts.cluster.paths).contains { path in
            guard let then = saved.text(of: path), let now = present[path] else { return false }
            return then != now
        }
    }
}

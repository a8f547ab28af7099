import ClusterModel
import RunEngine
import BackupStore
import EtcdSnapshot

/// `encryption.prove`: searches a fresh snapshot for objects that are not encrypted with this run's key.
struct ProveEncryption: RepeatableStep {
    static let kind = "encryption.prove"
    static let summary = "Verify in a snapshot that no object uses an old encryption key"
    static let stepClass = StepClass.read

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        .change([PlannedChange("take a snapshot, and stop if any object in it needs an old key")])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let resources = try await EncryptionConfiguration.required(of: context.target.signer.name, context.facts)
            .resources
        let staged = try await context.stagedBackup()
        let tools = try context.service(BackupWorkspace.self).tools
        let name = BackupFileName.snapshot(of: context.target.name)
        try staged.remove(name)
        defer { try? staged.remove(name) }
        _ = try await SaveEtcdSnapshot.fetch(name, into: staged, tools, context)
        let key = EncryptionConfiguration.keyName(of: context.run)
        let server = try await context.facts.read(NodeSettings(context.cluster.paths), on: context.target.signer.name)
        let root = server[.apiServer]?.flags["etcd-prefix"]?.last ?? "/registry"
        let (all, stale) = try Self.objects(of: resources, below: root, in: staged.path(of: name), without: key)
        guard stale.isEmpty else {
            throw OperatorMessage(
                .stepFailed,
                "\(stale.count) of \(all) objects do not use the new key: \(stale.prefix(5).listed)",
                state: "The old keys stay",
                next: "rewrite or delete those objects"
            ).continued(by: .resume(when: "afterwards"))
        }
        return StepNote("in a snapshot, all \(all) \(resources.listed) use the key \(key)")
    }

    /// Counts whatever is encrypted or should be; a value starts with `k8s:enc:PROVIDER:v1:KEY:`.
    static func objects(
        of resources: [String],
        below root: String,
        in path: String,
        without key: String
    ) throws -> (all: Int, stale: [String]) {
        let file = try SnapshotFile(path: path)
        let contents = try SnapshotContents(of: file, verifiedAs: SnapshotVerifier().verify(file))
        var live: [StoredRevision] = []
        try contents.forEachLiveKey { live.append($0) }
        let root = RegistryLayout.root(prefix: root)
        guard live.contains(where: { $0.key.starts(with: "\(root)namespaces/".utf8) }) else {
            throw OperatorMessage(
                .stepFailed,
                "the snapshot has no Kubernetes objects below \(root)",
                state: "The old keys stay"
            )
        }
        let prefixes = resources.flatMap(RegistryLayout.folders).map { "\(root)\($0)/" }
        var all = 0
        var stale: [String] = []
        for revision in live {
            let name = String(decoding: revision.key, as: UTF8.self)
            let head = try contents.value(of: revision, atMost: 100)
            guard
                head.starts(with: "k8s:enc:".utf8) || prefixes.contains(where: { name.hasPrefix($0) })
            else { continue }
            all += 1
            if head.firstRange(of: ":v1:\(key):".utf8) == nil { stale.append(name) }
        }
        return (all, stale)
    }
}

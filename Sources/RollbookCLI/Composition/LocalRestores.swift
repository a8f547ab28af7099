import BackupStore
import ClusterModel
import ClusterSteps

/// A read-only view of the admin machine's backups and etcd binaries, for planning a restore.
struct LocalRestores: RestoreOutlook {
    let backups: LocalBackups
    let tools: ToolPath

    func backup(_ id: String) throws -> (manifest: Manifest, level: Int) {
        guard let known = BackupID(id) else {
            throw OperatorMessage(.usage, "'\(id)' is not a valid backup id", next: "rollbook backups list")
        }
        let store = try store()
        return (try store.manifest(of: known).manifest, try store.summary(of: known).level)
    }

    func unreadable(_ id: BackupID) throws -> String? { try store().summary(of: id).unreadable }

    func newestGood(where fits: (Manifest) -> Bool) throws -> Manifest? {
        for set in try backups.existing()?.catalogue().sets ?? [] where set.isGood {
            let manifest = try backup(set.id.text).manifest
            if fits(manifest) { return manifest }
        }
        return nil
    }

    func highestRevision() throws -> Int64 {
        try backups.existing()?.catalogue().sets.compactMap(\.revision).max() ?? 0
    }

    var now: UTCMoment { backups.time.now }

    func requireRestorable(_ id: BackupID, members: Int, identity: String?) async throws {
        try await store().requireRestorable(id, members: members, identity: identity, tools: tools, time: backups.time)
    }

    func requireEtcd(for manifest: Manifest) async throws {
        try await store().requireEtcd(for: manifest, tools: tools, time: backups.time)
    }

    func has(_ programs: KeptPrograms) throws -> Bool { try store().programs.all().contains(programs) }

    func requireRunnable(architecture: String) async throws {
        try await UnpackedPrograms.requireRunnable(architecture: architecture, tools: tools, time: backups.time)
    }

    func etcdVersion(for manifest: Manifest) async throws -> ProgramVersion {
        try await store().etcdVersion(for: manifest, tools: tools, time: backups.time)
    }

    func obstacle(toRestoring manifest: Manifest, members: Int) async throws -> RestoreObstacle? {
        try await store().obstacle(toRestoring: manifest, members: members, tools: tools, time: backups.time)
    }

    private func store() throws -> BackupStore {
        guard let store = try backups.existing() else {
            throw OperatorMessage(.usage, at: backups.location, "there are no backups of this cluster here")
        }
        return store
    }
}

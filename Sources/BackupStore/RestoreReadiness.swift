package import ClusterModel
import SystemPackage

/// Checks what a restore needs on the admin machine, as far as that is possible without writing anything.
extension BackupStore {
    /// Refuses if the backup's files are damaged, the key does not decrypt them, or there is not enough space.
    package func requireRestorable(
        _ id: BackupID,
        members: Int,
        identity: String?,
        tools: ToolPath,
        time: any TimeSource
    ) async throws(BackupError) {
        let directory = try published(id)
        let reader = SetReader(directory, id: id, cluster: cluster)
        let (manifest, digest) = try reader.manifest()
        let findings = try reader.findings(manifest, digest, level: 1)
        guard findings.isEmpty else { throw .integrity(id.text, findings) }
        let text = PlainText(tools: tools, identity: identity, deadline: .seconds(600), time: time)
        try await requireKey(for: manifest, in: directory, text)
        for compression in Set(manifest.files.compactMap(\.compression)) { _ = try text.program(undoing: compression) }
        try requireSpace(toRestore: id, members: members)
    }

    /// Refuses unless an etcd that can make the members' data of this backup runs here.
    package func requireEtcd(for manifest: Manifest, tools: ToolPath, time: any TimeSource) async throws(BackupError) {
        try await EtcdChoice(shelf: programs, manifest: manifest, purpose: .makingData, tools: tools, time: time)
            .requireOne()
    }

    /// The version of the etcd that would make the members' data of this backup.
    package func etcdVersion(
        for manifest: Manifest,
        tools: ToolPath,
        time: any TimeSource
    ) async throws(BackupError) -> ProgramVersion {
        try await EtcdChoice(shelf: programs, manifest: manifest, purpose: .makingData, tools: tools, time: time)
            .best().version
    }

    /// Why this machine could not restore a backup; nil if it could.
    ///
    /// The check is cheap enough to run for every backup: it opens an empty sandbox, and reads no file of the backup.
    package func obstacle(
        toRestoring manifest: Manifest,
        members: Int,
        tools: ToolPath,
        time: any TimeSource
    ) async -> RestoreObstacle? {
        var runbook = "etcd-restore"
        do throws(BackupError) {
            try requireSpace(toRestore: manifest.id, members: members)
            try await EtcdChoice(shelf: programs, manifest: manifest, purpose: .makingData, tools: tools, time: time)
                .requireStartable()
            runbook = "objects-restore"
            try tools.require(.curl)
            let architecture = manifest.apiServer?.architecture ?? ToolPath.ownArchitecture
            try await UnpackedPrograms.requireRunnable(architecture: architecture, tools: tools, time: time)
            return nil
        } catch {
            let problem = error.message
            let why = [problem.place, problem.event].compactMap(\.self).joined(separator: ": ")
            return RestoreObstacle(why: "\(runbook) would fail on this machine: \(why)", next: problem.next)
        }
    }

    /// Refuses, before anything is done, when the data of so many members would not fit here at the same time.
    ///
    /// Each member needs space for the plain snapshot, if the backup has it compressed or encrypted. Each also needs space for two
    /// of these three: the snapshot's copy in the workroom, the database with its log (64 MiB), and the archive of database and
    /// log.
    func requireSpace(toRestore id: BackupID, members: Int) throws(BackupError) {
        let manifest = try SetReader(try published(id), id: id, cluster: cluster).manifest().0
        guard let file = manifest.bestSnapshot?.file else { throw .notFound("a snapshot in \(id)") }
        let copies: Int64 = file.stored == file.plain ? 2 : 3
        let needed = Int64(members) * (copies * file.plain.bytes + 128 << 20)
        let free = try folder.freeBytes() + unpacked.bytes
        guard free >= needed else { throw .noSpace(path: folder.path, needed: needed, free: free) }
    }

    /// All files of a backup have the same recipients, so testing the key on the smallest file is enough.
    private func requireKey(for manifest: Manifest, in set: Directory, _ text: PlainText) async throws(BackupError) {
        let encrypted = manifest.files.filter { $0.encryption == .age }
        guard let file = encrypted.min(by: { $0.stored.bytes < $1.stored.bytes }), let name = file.name else { return }
        guard text.identity != nil else { throw .identityNeeded(manifest.id.text) }
        let source = try set.subdirectory(name.folder.rawValue).openFile(name.storedLeaf(file.compression, .age))
        defer { try? source.close() }
        let nowhere: FileDescriptor
        do { nowhere = try FileDescriptor.open(FilePath("/dev/null"), .writeOnly, options: .closeOnExec) } catch {
            throw .storage(path: "/dev/null", doing: "open", errno: (error as? Errno)?.rawValue ?? 0)
        }
        defer { try? nowhere.close() }
        if let problem = try await text.decrypt(file, from: source, to: nowhere) {
            // The stored bytes have just been verified, so the key is at fault. Do not report the backup as damaged.
            throw .toolFailed("age", why: "with this key, \(file.path) \(problem)")
        }
    }
}

package import ClusterModel

/// A backup loaded into a running etcd, in an isolated workroom whose files are only in memory.
package struct LiveBackup {
    package let etcd: ScratchEtcd
    /// The snapshot's revision; keys with a later revision were written in the workroom.
    package let revision: Int64
    private let shelf: ProgramShelf
    private let tools: ToolPath

    package var room: Workroom { etcd.room }

    package func install(_ kit: ProgramKit, _ version: ProgramVersion) async throws -> UnpackedPrograms {
        try await shelf.install(kit, version, in: room, tools: tools)
    }

    /// Starts etcd on the best snapshot of a backup, for as long as `work` takes and `access.deadline` allows.
    package static func open<Value: Sendable>(
        _ id: BackupID,
        in store: BackupStore,
        _ access: SnapshotAccess,
        door: WorkroomDoor? = nil,
        _ work: @escaping @Sendable (LiveBackup) async throws -> Value
    ) async throws(BackupError) -> Value {
        let manifest = try store.manifest(of: id).manifest
        guard let best = manifest.bestSnapshot else {
            throw .noSuchSnapshot(id.text, of: nil, hosts: "")
        }
        let walls = try WorkroomWalls.isolated(access.tools, sharing: door?.shared)
        return try await Workroom.open(walls, for: "reading \(id)", deadline: access.deadline, time: access.time) {
            room in
            try await door?.attach(to: room)
            try await requireMemory(for: best.file, in: room)
            let choice = EtcdChoice(
                shelf: store.programs,
                manifest: manifest,
                purpose: .reading,
                tools: access.tools,
                time: access.time
            )
            let etcd = try await choice.ready(in: room)
            let snapshot = try await store.plainText(of: best.file, in: id, access)
            if let complaint = try await etcd.restore(snapshot.descriptor) {
                throw BackupError.toolFailed(
                    snapshot.path,
                    why: "it does not restore with \(etcd.restorerName): \(complaint)"
                )
            }
            let revision = try await etcd.start()
            try await etcd.disarmAlarms()
            return try await work(
                LiveBackup(etcd: etcd, revision: revision, shelf: store.programs, tools: access.tools)
            )
        }
    }

    /// Memory must hold the snapshot, the database and the servers at once, or the kernel would kill some process to free memory.
    private static func requireMemory(for snapshot: StoredFile, in room: Workroom) async throws {
        let needed = 2 * snapshot.plain.bytes + 768 << 20
        let line = try await room.require("grep MemAvailable: /proc/meminfo")
        guard let kibibytes = line.split(separator: " ").lazy.compactMap({ Int64($0) }).first, kibibytes << 10 < needed
        else { return }
        throw BackupError.toolMissing(
            "this backup needs \(needed >> 20) MiB of memory to be opened, and \(kibibytes >> 10) MiB are available",
            next: "fetch the backup onto a machine with more memory: rollbook backups fetch --help"
        )
    }
}

/// The database of a restored cluster, made once for all its members.
///
/// A restore writes the same database for each member, and names the member only in its write-ahead log, which has nothing of the
/// snapshot (etcd's `v3_snapshot.go`). So etcd's tool reads the large snapshot once, and makes each log from an empty one.
struct RestoredDatabase: Sendable {
    /// All that the database depends on.
    struct Key: Sendable, Equatable {
        let snapshot: StoredFile
        let initialCluster: String
        let token: String
        let firstRevision: Int64?

        init(_ snapshot: StoredFile, _ member: RestoredMember) {
            self.snapshot = snapshot
            initialCluster = member.initialCluster
            token = member.token
            firstRevision = member.firstRevision
        }
    }

    let digest: FileDigest
    /// The blocks that differ from the snapshot, by their number.
    let changedBlocks: [Int64: [UInt8]]
    /// The snapshot of an etcd without keys.
    let emptySnapshot: [UInt8]
}

extension ScratchEtcd {
    /// Nil if each member needs a whole restore: too many blocks have changed, or this etcd's log depends on the snapshot.
    func sharedDatabase(
        for member: RestoredMember,
        from snapshot: CopiedFile,
        at revision: Int64
    ) async throws -> RestoredDatabase? {
        guard let empty = try await emptySnapshot() else { return nil }
        try await makeLog(of: member, from: empty)
        let logOfEmpty = try await checksumsOfLog()
        try await room.require("rm -r data")

        try await makeData(of: member, from: snapshot, at: revision)
        guard try await checksumsOfLog() == logOfEmpty else { return nil }
        var changes = ChangedBlocks(since: snapshot)
        try await room.read(Self.databaseFile) { try changes.take($0) }
        let digest = try changes.finish()
        return changes.blocks.map { RestoredDatabase(digest: digest, changedBlocks: $0, emptySnapshot: empty) }
    }

    /// Fills the folder `data` with the member's log, and with the changed blocks in place of a database.
    func makeData(of member: RestoredMember, sharing database: RestoredDatabase) async throws {
        try await makeLog(of: member, from: database.emptySnapshot)
        try await room.require("mkdir data/blocks")
        for (number, bytes) in database.changedBlocks { try await room.put(bytes, as: "data/blocks/\(number)") }
    }

    private func makeLog(of member: RestoredMember, from emptySnapshot: [UInt8]) async throws {
        try await room.put(emptySnapshot, as: Self.snapshotFile)
        if let complaint = try await restore(as: member) { throw BackupError.toolFailed(restorerName, why: complaint) }
        try await room.require(#"rm "$1""#, [Self.databaseFile])
    }

    /// Of all files in `data` but the database.
    private func checksumsOfLog() async throws -> [Substring] {
        let listed = try await room.require(#"find data -type f ! -path "$1" -exec cksum {} +"#, [Self.databaseFile])
        return listed.split(separator: "\n").sorted()
    }
}

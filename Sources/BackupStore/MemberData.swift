import ClusterModel
import Cryptography
import Synchronization
import SystemPackage

/// The settings of one member of a restored cluster.
package struct RestoredMember: Sendable, Hashable {
    package let name: String
    package let peerURL: String
    /// All members in the format of `--initial-cluster`; the same for each member.
    package let initialCluster: String
    /// New for every restore, so that no member of the old cluster can join.
    package let token: String
    /// The revision at which the restored etcd starts; the same for each member.
    ///
    /// Nil in a run that an earlier release started. Other members of that run may already have their data, at a revision one
    /// billion above the snapshot's.
    package let firstRevision: Int64?

    package init(name: String, peerURL: String, initialCluster: String, token: String, firstRevision: Int64? = nil) {
        self.firstRevision = firstRevision
        self.name = name
        self.peerURL = peerURL
        self.initialCluster = initialCluster
        self.token = token
    }
}

/// The data directory of a restored member, packed; its scratch folder lives until `discard`.
package struct PackedMember: Sendable {
    /// A gzip-compressed tar with the folder `member`.
    ///
    /// If there is a `base`, it lacks the database, and has the blocks to write over that base, as `blocks/NUMBER`.
    package let archive: String
    package let packed: FileDigest
    /// The digest of the finished `member/snap/db`.
    package let database: FileDigest
    /// The snapshot, still compressed as in the backup.
    package var base: (file: CopiedFile, compression: FileCompression, bytes: Int64)?
    private let removal: @Sendable () throws(BackupError) -> Void

    /// `removal` deletes the scratch folder.
    package init(
        archive: String,
        packed: FileDigest,
        database: FileDigest,
        removal: @escaping @Sendable () throws(BackupError) -> Void
    ) {
        self.archive = archive
        self.packed = packed
        self.database = database
        self.removal = removal
    }

    package func discard() throws(BackupError) { try removal() }

    /// The archive's bytes from its beginning.
    package func reader() throws(BackupError) -> Reader {
        do { return Reader(try FileDescriptor.open(FilePath(archive), .readOnly, options: .closeOnExec)) } catch {
            throw .toolFailed("tar", why: "\(archive) cannot be read: \(error)")
        }
    }

    /// Reads a file piece by piece; calls do not overlap.
    package final class Reader: Sendable {
        private let file: FileDescriptor
        private let offset = Mutex<Int64>(0)

        fileprivate init(_ file: FileDescriptor) { self.file = file }

        deinit { try? file.close() }

        /// At most `limit` bytes; none at the end.
        package func read(upTo limit: Int) throws -> [UInt8] {
            try offset.withLock { offset in
                let bytes = try file.readBytes(at: offset, upTo: limit)
                offset += Int64(bytes.count)
                return bytes
            }
        }
    }
}

extension BackupStore {
    /// Makes a member's data directory from the newest snapshot of a published backup, with etcd's own tool on this machine.
    ///
    /// The restore runs here and not on the host, so that no host needs the tool (a kubeadm host often has none). All members then
    /// use one binary, which has the server's minor version and passed the restore test with this snapshot.
    ///
    /// `decompressors` are those of the member's host.
    package func restoredData(
        of id: BackupID,
        as member: RestoredMember,
        decompressors: [FileCompression] = [],
        _ request: VerificationRequest
    ) async throws(BackupError) -> PackedMember {
        let manifest = try manifest(of: id).manifest
        guard let best = manifest.bestSnapshot else { throw .notFound("a snapshot in \(id)") }
        unpacked.keep(best.file)
        let compression = decompressors.first { $0 == best.file.compression }
        let staged = try beginStaging(request.scratch)
        do throws(BackupError) {
            let scratch = staged.directory
            let choice = etcd(for: manifest, .makingData, request)
            let snapshot = try await plainText(of: best.file, in: id, SnapshotAccess(request))
            let shared =
                compression == nil ? nil : try await sharedDatabase(of: manifest, for: member, in: scratch, request)

            let leaf = "member.tar.gz"
            let archive = CopiedFile(try scratch.createFile(leaf), path: scratch.path(of: leaf))
            let database = try await choice.inRoom(under: scratch, deadline: request.deadline) {
                try await $0.pack(member, sharing: shared, orFrom: snapshot, at: best.facts.revision, into: archive)
            }
            var packed = PackedMember(
                archive: archive.path,
                packed: try scratch.digest(of: leaf),
                database: database,
                removal: { () throws(BackupError) in try staged.discard() }
            )
            if let compression, shared != nil {
                packed.base = (
                    try await decrypted(best.file, in: id, SnapshotAccess(request)), compression, best.file.stored.bytes
                )
            }
            return packed
        } catch {
            try? staged.discard()
            throw error
        }
    }

    /// Makes the database that `restoredData` will need for all members, so that this can run beside the test of the backup.
    ///
    /// It does nothing without space for both: each has two copies of the snapshot, beside the unpacked one.
    package func prepareDatabase(
        of id: BackupID,
        for member: RestoredMember,
        _ request: VerificationRequest
    ) async throws(BackupError) {
        let manifest = try manifest(of: id).manifest
        guard let file = manifest.bestSnapshot?.file, file.compression != nil else { return }
        guard try folder.freeBytes() >= 5 * file.plain.bytes + 1 << 30 else { return }
        unpacked.keep(file)
        let staged = try beginStaging(request.scratch)
        defer { try? staged.discard() }
        _ = try await sharedDatabase(of: manifest, for: member, in: staged.directory, request)
    }

    private func sharedDatabase(
        of manifest: Manifest,
        for member: RestoredMember,
        in scratch: Directory,
        _ request: VerificationRequest
    ) async throws(BackupError) -> RestoredDatabase? {
        guard let best = manifest.bestSnapshot else { return nil }
        let key = RestoredDatabase.Key(best.file, member)
        return try await restoredDatabase.value(for: key, name: best.file.path) { () async throws(BackupError) in
            let snapshot = try await plainText(of: best.file, in: manifest.id, SnapshotAccess(request))
            let folder = try scratch.makeSubdirectory("database", exclusive: true)
            return try await etcd(for: manifest, .makingData, request).inRoom(under: folder, deadline: request.deadline)
            {
                try await $0.sharedDatabase(for: member, from: snapshot, at: best.facts.revision)
            }
        }
    }
}

extension ScratchEtcd {
    /// The options that make the restored etcd start at the member's first revision.
    ///
    /// Clients that watch then see that their revision was compacted, and list again. Source: etcd, "Disaster recovery".
    private func revisionOptions(for member: RestoredMember, from revision: Int64) throws(BackupError) -> [String] {
        let ofEarlierReleases: Int64 = tools.version.bumpsRevisions ? 1_000_000_000 : 0
        let distance = member.firstRevision.map { $0 - revision } ?? ofEarlierReleases
        guard distance > 0 else { return [] }
        guard tools.version.bumpsRevisions else {
            throw .toolMissing(
                "\(restorerName) cannot start etcd at a later revision",
                next: "put a later patch of etcd \(tools.version.release) into PATH"
            )
        }
        return ["--bump-revision=\(distance)", "--mark-compacted"]
    }

    /// Fills the folder `data` with the member's log and its whole database.
    func makeData(of member: RestoredMember, from snapshot: CopiedFile, at revision: Int64) async throws {
        let options = try revisionOptions(for: member, from: revision)
        if let complaint = try await restore(snapshot.descriptor, as: member, with: options) {
            throw BackupError.toolFailed(restorerName, why: complaint)
        }
    }

    private func digestOfDatabase() async throws -> FileDigest {
        var hash = SHA256()
        var bytes: Int64 = 0
        try await room.read(Self.databaseFile) { piece in
            hash.update(data: piece)
            bytes += Int64(piece.count)
        }
        return FileDigest(bytes: bytes, sha256: hash.finalize())
    }

    /// Makes the member's data, moves it into the archive, and returns the digest of the finished database.
    fileprivate func pack(
        _ member: RestoredMember,
        sharing shared: RestoredDatabase?,
        orFrom snapshot: CopiedFile,
        at revision: Int64,
        into archive: CopiedFile
    ) async throws -> FileDigest {
        let digest: FileDigest
        if let shared {
            try await makeData(of: member, sharing: shared)
            digest = shared.digest
        } else {
            try await makeData(of: member, from: snapshot, at: revision)
            digest = try await digestOfDatabase()
        }
        let packing =
            "(cd data && tar --create --use-compress-program='gzip -1' --sparse --owner=0 --group=0 -- *) && rm -r data"
        let answer = try await room.run(["sh", "-c", packing]) { try archive.descriptor.writeCompletely(Array($0)) }
        guard answer.exitCode == 0 else { throw BackupError.toolFailed("tar", why: answer.complaint) }
        return digest
    }
}

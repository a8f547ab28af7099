package import ClusterModel
package import EtcdSnapshot
import SystemPackage

/// A snapshot of a published backup, open as plain text for reading.
package struct OpenSnapshot: Sendable {
    package let manifest: Manifest
    package let snapshot: StoredSnapshot
    /// For a compressed or encrypted snapshot, an unlinked plain copy that disappears however the process ends.
    package let file: SnapshotFile
}

/// How the files of a backup are to be opened.
package struct SnapshotAccess: Sendable {
    /// The host whose snapshot is wanted; nil for the one that a restore would choose.
    package var host: HostName?
    /// Path of an age identity (private key) file, for encrypted backups.
    package var identity: String?
    package var tools: ToolPath
    /// The timeout for decryption, and again for decompression.
    package var deadline: Duration
    package var time: any TimeSource

    package init(
        host: HostName? = nil,
        identity: String? = nil,
        tools: ToolPath = .standard,
        deadline: Duration = .seconds(3600),
        time: any TimeSource
    ) {
        self.host = host
        self.identity = identity
        self.tools = tools
        self.deadline = deadline
        self.time = time
    }
}

extension BackupStore {
    /// Opens one snapshot of a published backup and changes nothing in the backup; its content is not yet verified.
    ///
    /// Errors: `notFound`, `integrity` if the manifest is unusable, `noSuchSnapshot`, `identityNeeded`, and decryption errors.
    package func openSnapshot(of id: BackupID, _ access: SnapshotAccess) async throws(BackupError) -> OpenSnapshot {
        let directory = try published(id)
        let (manifest, _) = try SetReader(directory, id: id, cluster: cluster).manifest()
        let chosen = access.host.map { host in manifest.snapshots.first { $0.host == host } } ?? manifest.bestSnapshot
        guard let chosen else {
            let hosts = manifest.snapshots.map(\.host.text).joined(separator: ", ")
            throw .noSuchSnapshot(id.text, of: access.host?.text, hosts: hosts)
        }
        let plain = try await plainText(of: chosen.file, in: id, access)
        do {
            let file = try SnapshotFile(adopting: try plain.descriptor.duplicateClosedOnExec().rawValue)
            return OpenSnapshot(manifest: manifest, snapshot: chosen, file: file)
        } catch {
            throw .toolFailed(chosen.file.path, why: (error as? SnapshotReadFailure)?.reason ?? "\(error)")
        }
    }

    /// A file of a backup, open for reading.
    ///
    /// For a compressed or encrypted file, the result is an unlinked plain copy.
    func plainText(
        of file: StoredFile,
        in id: BackupID,
        _ access: SnapshotAccess
    ) async throws(BackupError) -> CopiedFile {
        if file.isPlainText { return try stored(file, in: id) }
        return try await unpacked.copy(of: file) { () async throws(BackupError) in
            try await unpack(file, in: id, access, decompressing: true)
        }
    }

    /// A file of a backup as it came from its host: decrypted, but still compressed.
    func decrypted(
        _ file: StoredFile,
        in id: BackupID,
        _ access: SnapshotAccess
    ) async throws(BackupError) -> CopiedFile {
        guard file.encryption == .age else { return try stored(file, in: id) }
        return try await unpack(file, in: id, access, decompressing: false)
    }

    private func stored(_ file: StoredFile, in id: BackupID) throws(BackupError) -> CopiedFile {
        guard let name = file.name else { throw .invalidName(file.path, expected: "file of a backup") }
        let source = try published(id).subdirectory(name.folder.rawValue)
        let leaf = name.storedLeaf(file.compression, file.encryption)
        return CopiedFile(try source.openFile(leaf), path: source.path(of: leaf))
    }

    private func unpack(
        _ file: StoredFile,
        in id: BackupID,
        _ access: SnapshotAccess,
        decompressing: Bool
    ) async throws(BackupError) -> CopiedFile {
        let stored = try stored(file, in: id)
        defer { withExtendedLifetime(stored) {} }
        if file.encryption == .age {
            guard let identity = access.identity else { throw .identityNeeded(id.text) }
            try Directory.requirePrivateKey(at: identity)
        }
        let decrypted = file.encryption == .age && file.compression != nil ? file.stored.bytes : 0
        let needed = decrypted + (decompressing ? file.plain.bytes : 0) + (64 << 20)
        let free = try folder.freeBytes()
        guard free >= needed else { throw .noSpace(path: folder.path, needed: needed, free: free) }
        let scratch = try side(.staging)
        let plain = CopiedFile(try scratch.namelessFile(), path: stored.path)
        let text = PlainText(
            tools: access.tools,
            identity: access.identity,
            deadline: access.deadline,
            time: access.time
        )
        let problem =
            if decompressing {
                try await text.write(file, from: stored.descriptor, to: plain.descriptor, scratch: scratch)
            } else {
                try await text.decrypt(file, from: stored.descriptor, to: plain.descriptor)
            }
        if let problem { throw .integrity(id.text, [Finding(level: 2, path: file.path, what: problem)]) }
        return plain
    }

    /// The small files of one of a backup's archives whose paths are wanted; none if the backup has no such archive.
    package func files(
        in name: BackupFileName?,
        of id: BackupID,
        _ access: SnapshotAccess,
        where isWanted: @escaping (String) -> Bool
    ) async throws(BackupError) -> [String: [UInt8]] {
        guard let archive = try manifest(of: id).manifest.archives.first(where: { $0.file.name == name }) else {
            return [:]
        }
        let plain = try await plainText(of: archive.file, in: id, access)
        guard (try? plain.descriptor.digest()) == archive.file.plain else {
            throw .integrity(
                id.text,
                [Finding(level: 2, path: archive.file.path, what: "its plain content is not what was stored")]
            )
        }
        return try TarListing.read(plain.descriptor, at: plain.path, where: isWanted).contents
    }
}

extension SnapshotAccess {
    package init(_ request: VerificationRequest) {
        self.init(identity: request.identity, tools: request.tools, deadline: request.deadline, time: request.time)
    }
}

import LocalFiles
package import ClusterModel
import SystemPackage

extension BackupStore {
    /// Fetches a copy, verifies every file, and publishes it as a backup; the backup must not exist locally.
    ///
    /// `identity` decrypts the manifest, which must match `manifestSHA256` if that is given. Errors: `alreadyExists`, `noSpace`,
    /// `integrity`, and errors from the place or from age.
    package func fetch(
        _ record: CopyRecord,
        from place: any CopyPlace,
        identity: String,
        manifestSHA256: String?,
        tools: ToolPath,
        time: any TimeSource,
        progress: (_ path: String, _ bytes: Int64) -> Void
    ) async throws(BackupError) -> PublishedBackup {
        try Directory.requirePrivateKey(at: identity)
        let age = try tools.require(.age)
        let needed = record.files.reduce(64 << 20) { $0 + $1.stored.bytes }
        let free = try folder.freeBytes()
        guard free >= needed else { throw .noSpace(path: folder.path, needed: needed, free: free) }
        // Remove the leftovers of an interrupted fetch. Nothing else creates a staging folder with this name.
        try side(.staging).removeTree(record.id.text)
        let staged = try beginStaging(record.id)
        do throws(BackupError) {
            for file in record.files {
                progress(file.path, file.stored.bytes)
                try await receive(file, of: record, from: place, into: staged.directory)
            }
            let sealed = Manifest.fileName + ".age"
            try await decrypt(sealed, in: staged.directory, age, identity, time)
            try staged.directory.removeFile(sealed)
            let reader = SetReader(staged.directory, id: record.id, cluster: cluster)
            let (manifest, digest) = try reader.requireIntact(level: 1)
            guard digest.sha256 == manifestSHA256 ?? digest.sha256 else {
                throw .integrity(
                    record.id.text,
                    [Finding(level: 1, path: Manifest.fileName, what: "has a different SHA-256: \(digest.sha256)")]
                )
            }
            return try staged.finishPublication(manifest, digest)
        } catch {
            try? staged.discard()
            throw error
        }
    }

    private func receive(
        _ file: CopyRecord.File,
        of record: CopyRecord,
        from place: any CopyPlace,
        into directory: Directory
    ) async throws(BackupError) {
        // Do not trust the paths in the record.
        let parts = file.path.split(separator: "/").map(String.init)
        let isBeside = [Checksums.fileName, Manifest.fileName + ".age"].contains(file.path)
        guard isBeside || isEncryptedFile(file.path), let leaf = parts.last else {
            throw .invalidName(file.path, expected: "path of a backup file")
        }
        let folder = isBeside ? directory : try directory.makeSubdirectory(parts[0], exclusive: false)
        let target = CopiedFile(try folder.createFile(leaf), path: folder.path(of: leaf))
        try await place.receive("\(cluster)/\(record.id)/\(file.path)", into: target)
        do throws(Errno) { try target.descriptor.sync() } catch {
            throw folder.failure(error.rawValue, "sync", leaf)
        }
        guard try folder.digest(of: leaf) == file.stored else {
            throw .integrity(record.id.text, [Finding(level: 1, path: file.path, what: "is not what was copied there")])
        }
    }

    private func isEncryptedFile(_ path: String) -> Bool {
        guard path.hasSuffix(FileEncryption.age.suffix) else { return false }
        let inner = path.dropLast(FileEncryption.age.suffix.count)
        let suffix = FileCompression.allCases.map(\.suffix).first { inner.hasSuffix($0) } ?? ""
        return BackupFileName(String(inner.dropLast(suffix.count))) != nil
    }

    private func decrypt(
        _ sealed: String,
        in folder: Directory,
        _ age: String,
        _ identity: String,
        _ time: any TimeSource
    ) async throws(BackupError) {
        let source = try folder.openFile(sealed)
        defer { try? source.close() }
        let target = try folder.createFile(Manifest.fileName)
        defer { try? target.close() }
        let result = try await ChildProcess(program: age, arguments: ["-d", "-i", identity])
            .run(from: source, to: target, time: time)
        guard result.exitCode == 0 else { throw .toolFailed("age", why: "\(sealed): \(result.complaint)") }
    }

    /// The admin machine's files in a backup, by name: the inventory, the host keys and the login keys.
    package func controllerFiles(
        of id: BackupID,
        _ access: SnapshotAccess
    ) async throws(BackupError) -> [String: [UInt8]] {
        try await files(in: ControllerFiles.name, of: id, access) { _ in true }
    }
}

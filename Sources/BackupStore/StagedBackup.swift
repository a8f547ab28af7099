package import ClusterModel
import Synchronization
import SystemPackage

/// A backup in progress, whose files are written, checked, sealed, and then published atomically.
///
/// The object holds the lock of its directory while it lives. It removes nothing automatically: call `discard` after an error, or
/// `BackupStore.cleanStaging` removes the directory a day later.
package final class StagedBackup: Sendable {
    package let id: BackupID
    let store: BackupStore
    let staging: Directory
    let directory: Directory
    private let files = Mutex<[BackupFileName: State]>([:])

    enum State: Sendable {
        /// The plain file exists; if the file arrived compressed, the compressed file exists too.
        ///
        /// The digest of a decompressed file is nil until its check has read it.
        case plain(FileDigest?, packed: Packed? = nil)
        case sealed(StoredFile)
    }

    /// A compressed file as it arrived, stored beside its plain text.
    struct Packed: Sendable {
        let compression: FileCompression
        let digest: FileDigest
    }

    init(_ id: BackupID, store: BackupStore, staging: Directory, directory: Directory) {
        self.id = id
        self.store = store
        self.staging = staging
        self.directory = directory
    }

    /// Opens a new file of the backup for writing.
    package func create(_ name: BackupFileName) throws(BackupError) -> StagedFile {
        let folder = try directory.makeSubdirectory(name.folder.rawValue, exclusive: false)
        return try StagedFile(name, in: folder, hook: store.hook) { [weak self] digest in
            self?.files.withLock { $0[name] = .plain(digest) }
        }
    }

    /// The path of a finished file that is not yet encrypted, for checks that need a path.
    package func path(of name: BackupFileName) -> String { "\(directory.path)/\(name)" }

    /// Verifies a finished snapshot (level 2) before it is encrypted; the file must be at or after `minimumRevision`.
    package func check(
        snapshot name: BackupFileName,
        with checker: any SnapshotChecking,
        minimumRevision: Int64 = 0
    ) throws(BackupError) -> SnapshotFacts {
        let (arrived, packed) = try plain(name)
        func fault(_ what: String) -> BackupError {
            .integrity(id.text, [Finding(level: 2, path: name.description, what: what)])
        }
        let file = CopiedFile(
            try directory.subdirectory(name.folder.rawValue).openFile(name.leaf),
            path: path(of: name)
        )
        let found: CheckedSnapshot
        do throws(SnapshotFault) {
            found = try checker.check(file)
        } catch {
            throw fault(error.description)
        }
        files.withLock { $0[name] = .plain(arrived ?? found.digest, packed: packed) }
        let facts = found.facts
        guard facts.revision >= minimumRevision else {
            throw fault("has revision \(facts.revision), the cluster was at \(minimumRevision) before the snapshot")
        }
        guard facts.totalKeys > 0 else { throw fault("has no keys") }
        return facts
    }

    /// The entries of a finished archive, read from its bytes.
    package func entries(of name: BackupFileName) throws(BackupError) -> [ArchiveEntry] {
        _ = try plain(name)
        let folder = try directory.subdirectory(name.folder.rawValue)
        return try TarListing.entries(of: name.leaf, in: folder)
    }

    /// Stores what `download` appends to a new file, and decompresses it for the checks while it arrives.
    ///
    /// A file that arrives uncompressed is left as it is. After an error, nothing of the file stays. Errors: those of `download`, and
    /// `integrity` if the file does not decompress.
    package func receive(
        _ name: BackupFileName,
        with tools: ToolPath,
        time: any TimeSource,
        download: (StagedFile) async throws -> Void
    ) async throws {
        let file = try create(name)
        do {
            let folder = try directory.subdirectory(name.folder.rawValue)
            let arriving = try file.follower()
            let unpacked = name.leaf + ".plain.part"
            // The transfer may take the first of these two hours.
            let text = PlainText(tools: tools, identity: nil, deadline: .seconds(7200), time: time)
            async let found = unpack(arriving, of: name, to: unpacked, in: folder, with: text)
            try await download(file)
            let arrived = try file.finish()
            guard let compression = try await found else { return }
            try folder.replaceFile(name.storedLeaf(compression, .none), from: name.leaf)
            try folder.replaceFile(name.leaf, from: unpacked)
            files.withLock { $0[name] = .plain(nil, packed: Packed(compression: compression, digest: arrived)) }
        } catch {
            try? remove(name)
            throw error
        }
    }

    /// Returns nil, and writes nothing, if the file is not compressed.
    private func unpack(
        _ arriving: ArrivingFile,
        of name: BackupFileName,
        to leaf: String,
        in folder: Directory,
        with text: PlainText
    ) async throws(BackupError) -> FileCompression? {
        guard let compression = FileCompression(beginning: try await arriving.read(4, at: 0)) else { return nil }
        let target = try folder.createFile(leaf)
        defer { try? target.close() }
        if let problem = try await text.decompress(compression, from: arriving, to: target) {
            throw .integrity(id.text, [Finding(level: 2, path: name.description, what: problem)])
        }
        return compression
    }

    /// Stores a file as it arrived, encrypted if requested, and removes the temporary plain text.
    package func seal(
        _ name: BackupFileName,
        with encryption: AgeEncryption?,
        time: any TimeSource
    ) async throws(BackupError) -> StoredFile {
        let (known, packed) = try plain(name)
        let folder = try directory.subdirectory(name.folder.rawValue)
        let digest = if let known { known } else { try folder.digest(of: name.leaf) }
        if packed != nil { try folder.removeFile(name.leaf) }
        var stored = packed?.digest ?? digest
        if let encryption {
            let leaf = name.storedLeaf(packed?.compression, .none)
            stored = try await encryption.seal(leaf, stored, in: folder, hook: store.hook, time: time)
        }
        let file = StoredFile(
            name,
            compression: packed?.compression,
            encryption: encryption == nil ? .none : .age,
            plain: digest,
            stored: stored
        )
        files.withLock { $0[name] = .sealed(file) }
        return file
    }

    /// Takes over a file that an earlier process sealed and this one has read again.
    func adopt(_ file: StoredFile, as name: BackupFileName) { files.withLock { $0[name] = .sealed(file) } }

    /// Forgets a file, finished or not, so that it can be made again.
    package func remove(_ name: BackupFileName) throws(BackupError) {
        files.withLock { $0[name] = nil }
        guard try directory.attributes(of: name.folder.rawValue) != nil else { return }
        let folder = try directory.subdirectory(name.folder.rawValue)
        for leaf in try folder.names() where leaf == name.leaf || leaf.hasPrefix(name.leaf + ".") {
            try folder.removeFile(leaf)
        }
    }

    /// Removes everything of this backup; published backups are untouched.
    package func discard() throws(BackupError) { try staging.removeTree(id.text) }

    /// All files, if every file that was started is sealed; otherwise nil.
    var sealedFiles: [StoredFile]? {
        let all = files.withLock { Array($0.values) }
        var sealed: [StoredFile] = []
        for state in all {
            guard case .sealed(let file) = state else { return nil }
            sealed.append(file)
        }
        return sealed.sorted { $0.path < $1.path }
    }

    private func plain(_ name: BackupFileName) throws(BackupError) -> (digest: FileDigest?, packed: Packed?) {
        guard case .plain(let digest, let packed) = files.withLock({ $0[name] }) else {
            throw .unpublishable(name.description, why: "this file is not finished, or is sealed already")
        }
        return (digest, packed)
    }
}

import Synchronization

/// The plain copy of one snapshot, shared by all who read it in this process.
///
/// A restore reads its snapshot for the plan, the test and each member, and unpacking gigabytes takes longer than any of these. The copy
/// has no name, so it disappears however the process ends.
package final class UnpackedSnapshot: Sendable {
    private let wanted = Mutex<StoredFile?>(nil)
    private let shared = SharedResult<StoredFile, CopiedFile>()

    package init() {}

    /// The space that the copy takes already.
    var bytes: Int64 { shared.key?.plain.bytes ?? 0 }

    /// Keeps this file from its next unpacking on, in place of any other.
    func keep(_ file: StoredFile?) {
        wanted.withLock { wanted in
            if wanted != file { shared.forget() }
            wanted = file
        }
    }

    func copy(
        of file: StoredFile,
        unpack: @escaping @Sendable () async throws(BackupError) -> CopiedFile
    ) async throws(BackupError) -> CopiedFile {
        guard wanted.withLock({ $0 == file }) else { return try await unpack() }
        return try await shared.value(for: file, name: file.path, make: unpack)
    }
}

extension BackupStore {
    /// From now on, the snapshot that a restore of this backup would use is unpacked only once.
    package func keepUnpacked(_ id: BackupID) {
        // Whoever reads the backup next reports a manifest that is damaged.
        unpacked.keep(try? manifest(of: id).manifest.bestSnapshot?.file)
    }
}

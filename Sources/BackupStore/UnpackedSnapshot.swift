import Synchronization

/// The plain copy of one snapshot, shared by all who read it in this process.
///
/// A restore reads its snapshot for the plan, the test and each member, and unpacking gigabytes takes longer than any of these. The copy
/// has no name, so it disappears however the process ends.
package final class UnpackedSnapshot: Sendable {
    private struct State {
        var wanted: StoredFile?
        var copy: Task<CopiedFile, any Error>?
    }

    private let state = Mutex(State())

    package init() {}

    /// The space that the copy takes already.
    var bytes: Int64 { state.withLock { $0.copy == nil ? 0 : $0.wanted?.plain.bytes ?? 0 } }

    /// Keeps this file from its next unpacking on, in place of any other.
    func keep(_ file: StoredFile?) { state.withLock { if $0.wanted != file { $0 = State(wanted: file) } } }

    func copy(
        of file: StoredFile,
        unpack: @escaping @Sendable () async throws(BackupError) -> CopiedFile
    ) async throws(BackupError) -> CopiedFile {
        let shared: Task<CopiedFile, any Error>? = state.withLock { state in
            guard state.wanted == file else { return nil }
            if state.copy == nil { state.copy = Task { try await unpack() } }
            return state.copy
        }
        guard let shared else { return try await unpack() }
        do {
            return try await withTaskCancellationHandler {
                try await shared.value
            } onCancel: {
                shared.cancel()
            }
        } catch {
            state.withLock { if $0.copy == shared { $0.copy = nil } }
            throw error as? BackupError ?? .cancelled(file.path)
        }
    }
}

extension BackupStore {
    /// From now on, the snapshot that a restore of this backup would use is unpacked only once.
    package func keepUnpacked(_ id: BackupID) {
        // Whoever reads the backup next reports a manifest that is damaged.
        unpacked.keep(try? manifest(of: id).manifest.bestSnapshot?.file)
    }
}

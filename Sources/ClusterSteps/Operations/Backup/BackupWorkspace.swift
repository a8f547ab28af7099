package import BackupStore
package import ClusterModel
import RunEngine
import Synchronization

/// The admin machine's side of a backup run: the store, the tools, and the backup that is being made.
///
/// One workspace serves one run in one process. After an interruption, a backup is found again by its id, with the files that the journal
/// lists as sealed.
package actor BackupWorkspace {
    package nonisolated let store: BackupStore
    package nonisolated let tools: ToolPath
    package nonisolated let checker: any SnapshotChecking
    package nonisolated let controller: String
    /// A new id each time, for scratch folders.
    package nonisolated let newID: @Sendable () -> BackupID
    /// The files that a new admin machine would need, by their names in the backup; secret files only on request.
    package nonisolated let ownFiles: @Sendable (_ withSecrets: Bool) throws -> [(name: String, content: [UInt8])]
    private var staged: [BackupID: StagedBackup] = [:]
    private var latest: Task<Void, Never>?

    package init(
        store: BackupStore,
        tools: ToolPath,
        checker: any SnapshotChecking,
        controller: String,
        newID: @escaping @Sendable () -> BackupID,
        ownFiles: @escaping @Sendable (_ withSecrets: Bool) throws -> [(name: String, content: [UInt8])]
    ) {
        self.store = store
        self.tools = tools
        self.checker = checker
        self.controller = controller
        self.newID = newID
        self.ownFiles = ownFiles
    }

    /// A backup of this run, reopened if necessary.
    func backup(_ id: BackupID, sealed: [StoredFile]) throws -> StagedBackup {
        if let known = staged[id] { return known }
        let opened = try store.resumeStaging(id, sealed: sealed)
        staged[id] = opened
        return opened
    }

    /// Runs `work` after all earlier work has finished.
    func inTurn<Value: Sendable>(_ work: @escaping @Sendable () async throws -> Value) async throws -> Value {
        let earlier = latest
        let turn = Task {
            await earlier?.value
            try Task.checkCancellation()
            return try await work()
        }
        latest = Task { _ = await turn.result }
        return try await withTaskCancellationHandler {
            try await turn.value
        } onCancel: {
            turn.cancel()
        }
    }
}

/// A read-only view of the admin machine's backup store, for planning.
package protocol BackupOutlook: Sendable {
    /// Why a backup could not be stored now (space, encryption), or nil.
    func obstacle(databaseBytes: [Int64]) async -> OperatorMessage?
    /// What retention would do now.
    func retention() throws -> RetentionDecision
    /// The backups that unfinished runs and their rollbacks need.
    func inUse() throws -> Set<BackupID>
    /// The backup whose restore test is so recent that a new backup needs none; nil if a test is due.
    func recentTest() throws -> BackupID?
    /// Where backups are published.
    var location: String { get }
}

extension BackupPolicy {
    /// Whether the files of a backup are encrypted.
    var encrypts: Bool {
        switch encryption {
        case .none: false
        case .optional: !recipients.isEmpty
        case .required: true
        }
    }
}

extension BackupError: OperatorMessageConvertible {
    package var operatorMessage: OperatorMessage { message }
}

/// Writes a host's bytes into a file of the backup.
final class StagedFileSink: ByteSink {
    private let file: StagedFile
    private let refused = Mutex<BackupError?>(nil)

    init(file: StagedFile) { self.file = file }

    var mayBlock: Bool { true }

    func write(_ bytes: RawSpan) throws {
        do { try file.append(bytes) } catch {
            refused.withLock { $0 = error }
            throw error
        }
    }

    /// Why the transfer ended: the local disk's error if there was one, else the transport's error.
    func cause(of error: any Error) -> any Error { refused.withLock { $0 } ?? error }
}

package import BackupStore
package import ClusterModel
import RunEngine
import Synchronization

/// The controller's side of a backup run: the store, the tools, and the set that is being made.
///
/// One value serves one run in one process. After an interruption the set is found again by the run's id, with the files
/// that the journal says are sealed.
package actor BackupWorkspace {
    package nonisolated let store: BackupStore
    package nonisolated let tools: ToolPath
    package nonisolated let checker: any SnapshotChecking
    package nonisolated let controller: String
    /// A new id each time, for scratch folders.
    package nonisolated let newID: @Sendable () -> BackupID
    /// The files that a bare controller would need, by the names they get in the set; secret ones only when asked for.
    package nonisolated let ownFiles: @Sendable (_ withSecrets: Bool) throws -> [(name: String, content: [UInt8])]
    private var staged: StagedBackup?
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

    /// The set of a run, opened or found again.
    func backup(of run: RunID, sealed: [StoredFile]) throws -> StagedBackup {
        if let staged { return staged }
        let opened = try store.resumeStaging(try BackupID(run), sealed: sealed)
        staged = opened
        return opened
    }

    /// Does `work` when all that was asked for before has ended.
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

/// What planning may know of the controller's store; it can change nothing.
package protocol BackupOutlook: Sendable {
    /// Why a backup could not be stored now (space, encryption), or nil.
    func obstacle(databaseBytes: [Int64]) async -> OperatorMessage?
    /// What retention would do now.
    func retention() throws -> RetentionDecision
    /// The sets that runs refer to which can still be resumed or abandoned.
    func inUse() throws -> Set<BackupID>
    /// Where sets are published.
    var location: String { get }
}

extension BackupPolicy {
    /// The rule by which files of a set are encrypted.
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

extension StepContext {
    /// The set this run is making, with everything that earlier steps sealed.
    func stagedBackup() async throws -> StagedBackup {
        let workspace = try service(BackupWorkspace.self)
        return try await workspace.backup(of: run, sealed: try sealedFiles())
    }

    /// The new set was to be verified beyond level 2, and was not: an older one may be the last that can be read.
    var isNewBackupInDoubt: Bool { get throws { try results(of: VerifyBackup.kind).contains { !$0.succeeded } } }

    /// Of the whole run: a stage that is resumed must not take the files of a later one for leftovers.
    private func sealedFiles() throws -> [StoredFile] {
        let snapshots = try resultsOfAllStages(of: SaveEtcdSnapshot.kind).outputs(of: SaveEtcdSnapshot.self)
        let archives = try resultsOfAllStages(of: CollectFiles.kind).outputs(of: CollectFiles.self)
        let objects = try resultsOfAllStages(of: CollectResources.kind).outputs(of: CollectResources.self)
        return snapshots.map(\.output.file) + archives.map(\.output.archive.file) + objects.map(\.output.archive.file)
    }

    /// Outputs of the finished steps of a kind, up to this stage and in plan order.
    func outputs<S: Step>(of step: S.Type) throws -> [(host: HostName, output: S.Output)] {
        try results(of: S.kind).outputs(of: step)
    }
}

extension [StepResult] {
    fileprivate func outputs<S: Step>(of step: S.Type) throws -> [(host: HostName, output: S.Output)] {
        try filter { $0.succeeded && !$0.wasSkipped }.map { ($0.host, try $0.output.decode(S.Output.self)) }
    }
}

/// Passes a host's bytes on into a file of the set.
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

    /// Why the transfer ended: this disk, when it was that, else what the transport saw.
    func cause(of error: any Error) -> any Error { refused.withLock { $0 } ?? error }
}

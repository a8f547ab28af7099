/// The points at which a crash must do no harm, in the order in which a backup passes them.
package enum Checkpoint: String, Sendable, Hashable, CaseIterable {
    case stagingCreated, fileCreated, fileWritten, fileSynced, fileNamed
    case sealStarted, sealWritten, sealNamed, plainRemoved
    case foldersSynced, manifestWritten, sumsWritten, stagingSynced, published, parentsSynced
    case movedToTrash, trashPartlyRemoved, trashRemoved
    case movedToBad, badReasonWritten
}

/// Called at every checkpoint; if the hook throws, the work stops there without cleanup, as in a crash.
package typealias CheckpointHook = @Sendable (Checkpoint) throws(BackupError) -> Void

import BackupStore
import ClusterModel
import RunEngine

/// `backup.check-recovery`: finds out whether this controller could restore the new backup, and rebuild the masters from it.
///
/// The backup is whole either way, so the run does not fail. Its summary, `backups status` and `health` say what is missing.
struct CheckRecovery: RepeatableStep {
    static let kind = "backup.check-recovery"
    static let summary = "See whether this controller could restore the new backup, and rebuild the masters from it"
    static let stepClass = StepClass.idempotent
    /// It writes on the controller only.
    var traits: StepTraits { StepTraits(Self.stepClass, changesHost: false) }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        .change([
            PlannedChange("see whether this controller could restore the new backup, and rebuild the masters from it")
        ])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let store = try context.service(BackupWorkspace.self).store
        let manifest = try store.manifest(of: try context.backupID).manifest
        let restore = try await context.service((any RestoreOutlook).self)
            .obstacle(toRestoring: manifest, members: context.cluster.etcdHosts.count)
        try Task.checkCancellation()
        if let restore { try store.note(restore, toRestoring: manifest.id) }
        let warnings = [restore, manifest.rebuildObstacle(in: context.cluster)].compactMap { $0?.text }
        return StepNote(warnings.isEmpty ? nil : warnings.map { "warning: " + $0 }.joined(separator: "; "))
    }
}

import BackupStore
import ClusterModel
import RunEngine

/// `backup.check-recovery`: checks whether the admin machine could restore the new backup, and rebuild the masters from it.
///
/// The backup is intact either way, so the run does not fail. The run's summary, `backups status` and `health` report what is missing.
struct CheckRecovery: RepeatableStep {
    static let kind = "backup.check-recovery"
    static let summary = "Check whether this machine could restore the new backup, and rebuild the masters from it"
    static let stepClass = StepClass.idempotent
    /// The step writes only on the admin machine.
    var traits: StepTraits { StepTraits(Self.stepClass, changesHost: false) }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        .change([
            PlannedChange("check whether this machine could restore the new backup, and rebuild the masters from it")
        ])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let store = try context.service(BackupWorkspace.self).store
        let manifest = try store.manifest(of: try context.backupID).manifest
        let restore = try await context.service((any RestoreOutlook).self)
            .obstacle(toRestoring: manifest, members: context.cluster.etcdHosts.count)
        try Task.checkCancellation()
        if let restore { try store.note(restore, toRestoring: manifest.id) }
        let rebuild = await manifest.rebuildObstacle(asking: context.facts)
        let warnings = [restore, rebuild].compactMap { $0?.text }
        return StepNote(warnings.isEmpty ? nil : warnings.map { "warning: " + $0 }.joined(separator: "; "))
    }
}

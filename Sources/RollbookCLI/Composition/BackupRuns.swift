import ClusterSteps
import Journal
import RunEngine
import SystemPackage

/// Tells the runs that only make a backup from all others.
struct BackupRuns {
    private var byRunbook: [String: Bool] = [:]

    /// For going through many runs: the first plan that is read of a runbook stands for all its runs.
    mutating func isOfBackupRunbook(_ run: RunOutline) -> Bool {
        if let known = byRunbook[run.begin.runbook] { return known }
        guard let isBackup = run.plan?.isOnlyBackup else { return false }
        byRunbook[run.begin.runbook] = isBackup
        return isBackup
    }
}

extension RunOutline {
    /// Nil if the run is damaged.
    var plan: Plan? {
        (try? JournalReader.verify(folder))?.plan.flatMap { try? Plan.read($0, from: folder.plan.string) }
    }
}

extension Plan {
    /// An operator's own runbook may have `report: backup`, and still change hosts, or the cluster through its API.
    var isOnlyBackup: Bool {
        guard report == .backup else { return false }
        return steps.allSatisfy { step in
            // These kinds change only the stored backups and their copies.
            if step.kind.hasPrefix("backup.") { return true }
            return (try? StepRegistry.shipped.step(step.kind, step.parameters))?.traits.changesHost == false
        }
    }
}

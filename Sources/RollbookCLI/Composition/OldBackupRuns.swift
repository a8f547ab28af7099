import BackupStore
import ClusterModel
import Journal

/// The journals of old backup runs, which would fill the state folder and slow down every command that looks through the runs.
struct OldBackupRuns {
    let state: StateDirectory
    let backups: LocalBackups
    /// A runbook that only makes a backup.
    let runbook: String

    /// The caller holds the cluster's lock.
    func remove() throws {
        let expired = try find()
        if !expired.isEmpty { try state.remove(expired, of: backups.cluster.id) }
    }

    private func find() throws -> [RunID] {
        let cluster = backups.cluster
        let own = try state.outlines(of: cluster.id).filter { $0.begin.runbook == runbook }
        let old = own.dropLast(cluster.backup.keepRuns)
        guard !old.isEmpty else { return [] }
        let kept = Set(try backups.existing()?.catalogue().sets.map(\.id.text) ?? [])
        var kinds = BackupRuns()
        var expired: [RunID] = []
        for run in old where !kept.contains(run.run.text) {
            // A run remembers how the journal before it ended; without that, `journal verify` could not find that journal cut off.
            let witnessed = run.begin.previous.flatMap { RunOutline(state.folder(of: $0.run)) }
            if let witnessed, !kinds.isOfBackupRunbook(witnessed) { continue }
            // The runbook may have done more at that time, and a damaged run is evidence.
            if run.plan?.isOnlyBackup == true { expired.append(run.run) }
        }
        return expired
    }
}

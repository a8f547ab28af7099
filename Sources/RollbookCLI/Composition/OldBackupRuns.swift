import BackupStore
import ClusterModel
import Journal

/// The journals of old backup runs, which would fill the state folder and slow down every command that looks through the runs.
struct OldBackupRuns {
    let state: StateDirectory
    let backups: LocalBackups
    /// A runbook with `report: backup`.
    let runbook: String

    /// The caller holds the cluster's lock.
    func remove() throws {
        let expired = try find()
        if !expired.isEmpty { try state.remove(expired, of: backups.cluster.id) }
    }

    private func find() throws -> [RunID] {
        let cluster = backups.cluster
        let own = try state.outlines(of: cluster.id).filter { $0.begin.runbook == runbook }
        let old = own.dropLast(cluster.backup.keepRuns).filter(\.isOver)
        guard !old.isEmpty else { return [] }
        let kept = Set(try backups.existing()?.catalogue().sets.map(\.id.text) ?? [])
        return old.filter { !kept.contains($0.run.text) && !isWitnessOfOtherWork($0) }.map(\.run)
    }

    /// A run remembers how the journal before it ended, and without that, `journal verify` could not find that journal cut off.
    private func isWitnessOfOtherWork(_ run: RunOutline) -> Bool {
        guard let previous = run.begin.previous, let begin = JournalReader.begin(of: state.folder(of: previous.run))
        else { return false }
        return begin.runbook != runbook
    }
}

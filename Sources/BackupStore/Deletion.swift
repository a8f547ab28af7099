package import ClusterModel

/// A backup that was removed, for the journal.
package struct DeletedBackup: Sendable, Hashable {
    package let id: BackupID
    package let manifestSHA256: String
    package let why: String
}

extension BackupStore {
    /// Reads the catalogue and decides what to keep, without deleting anything.
    package func planRetention(
        by policy: BackupPolicy,
        now: UTCMoment,
        occasion: RetentionPlan.Occasion,
        inUse: Set<BackupID> = [],
        confirmedCount: Int? = nil
    ) throws(BackupError) -> RetentionDecision {
        let catalogue = try catalogue()
        var plan = RetentionPlan(policy: policy.retention, interval: policy.interval, now: now, occasion: occasion)
        plan.unreadable = catalogue.problems.filter(\.isSet).map(\.name)
        plan.inUse = inUse
        plan.newestTested = RestoreTestSchedule(policy, catalogue)?.newestTested?.id
        plan.confirmedCount = confirmedCount
        return plan.decide(catalogue.sets)
    }

    /// Deletes the chosen backups, oldest first; `record` runs after a backup leaves the catalogue and before its files are removed.
    ///
    /// Throws the decision's refusal, if any. After an interruption, each backup is either intact or in `.trash`.
    package func apply(
        _ decision: RetentionDecision,
        record: (DeletedBackup) throws(BackupError) -> Void = { _ in }
    ) throws(BackupError) -> [DeletedBackup] {
        if let refusal = decision.refusal { throw refusal }
        var deleted: [DeletedBackup] = []
        for victim in decision.delete {
            let (_, sha256) = try manifest(of: victim.id)
            let trash = try side(.trash)
            try folder.moveDirectory(victim.id.text, to: trash)
            try hook(.movedToTrash)
            try trash.sync()
            try folder.sync()
            let gone = DeletedBackup(id: victim.id, manifestSHA256: sha256, why: victim.why)
            try record(gone)
            deleted.append(gone)
            try remove(victim.id, from: trash)
        }
        return deleted
    }

    /// Removes the leftovers of an interrupted deletion; every run calls this first (fault B10).
    package func emptyTrash() throws(BackupError) -> [BackupID] {
        let trash = try side(.trash)
        let ids = try ids(in: .trash)
        for id in ids { try remove(id, from: trash) }
        return ids
    }

    /// Removes backups under `bad` and `quarantine` that are older than 30 days, once a newer good backup exists.
    ///
    /// Each folder also keeps only its newest 50, because a fault that spoils every hourly backup would fill the disk.
    package func cleanSetAside(now: UTCMoment) throws(BackupError) -> [BackupID] {
        let newest = try catalogue().newestGood?.id
        var removed: [BackupID] = []
        for side in [Side.bad, .quarantine] {
            let directory = try self.side(side)
            let all = try ids(in: side)
            let surplus = all.dropLast(50)
            for id in all {
                let isReplaced = now.seconds - id.moment.seconds > 30 * 86400 && newest.map { $0 > id } == true
                guard isReplaced || surplus.contains(id) else { continue }
                try directory.moveDirectory(id.text, to: try self.side(.trash))
                try remove(id, from: try self.side(.trash))
                removed.append(id)
            }
        }
        return removed
    }

    private func remove(_ id: BackupID, from trash: Directory) throws(BackupError) {
        try trash.removeTree(id.text) { () throws(BackupError) in try hook(.trashPartlyRemoved) }
        try trash.sync()
        try hook(.trashRemoved)
    }
}

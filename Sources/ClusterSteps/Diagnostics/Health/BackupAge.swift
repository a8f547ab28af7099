package import BackupStore
package import ClusterModel

/// The age of the last verified backup on the admin machine, and what prevents its use.
package struct BackupAge: Sendable, Hashable {
    /// Nil if no backup is verified.
    package let taken: UTCMoment?
    package let age: Duration?
    /// The age at which a backup is overdue.
    package let limit: Duration
    /// False if the admin machine has no backup of the cluster at all.
    package var hasBackups = true
    package var cannotRestore: RestoreObstacle?
    /// This obstacle follows from the cluster's design, so the overview shows it, but not as a finding.
    package var cannotRebuild: RestoreObstacle?

    package init(taken: UTCMoment?, now: UTCMoment, limit: Duration) {
        self.taken = taken
        age = taken.map { .seconds(max(0, now.seconds - $0.seconds)) }
        self.limit = limit
    }

    /// `14h05m`, or `3 days`.
    package var text: String? { age.map { $0 < .days(2) ? $0.brief : "\($0.components.seconds / 86400) days" } }

    var findings: [HealthFinding] {
        let ofController = cannotRestore.map { obstacle in
            let next = [obstacle.next, "then rollbook run nightly-backup"].compactMap(\.self).joined(separator: "; ")
            return HealthFinding(.wrong, .backup, obstacle.why, next: next)
        }
        return [ofAge, ofController].compactMap(\.self)
    }

    private var ofAge: HealthFinding? {
        guard hasBackups else {
            return HealthFinding(
                .wrong,
                .backup,
                "this machine has no backup of the cluster",
                next:
                    "rollbook run nightly-backup; if another machine makes them, write 'silence: { backup: REASON }' into the inventory"
            )
        }
        guard let age, let text else {
            return HealthFinding(
                .wrong,
                .backup,
                "no backup on this machine is complete and verified",
                next: "rollbook backups list"
            )
        }
        guard age > limit else { return nil }
        return HealthFinding(
            .wrong,
            .backup,
            "the last verified backup is \(text) old",
            next: "rollbook runs --runbook nightly-backup"
        )
    }
}

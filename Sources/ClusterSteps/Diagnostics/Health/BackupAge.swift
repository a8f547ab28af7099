package import BackupStore
package import ClusterModel

/// How old the last proven backup on this controller is, and what it could not be used for.
package struct BackupAge: Sendable, Hashable {
    /// Nil where none is proven.
    package let taken: UTCMoment?
    package let age: Duration?
    /// From this age on, one is missing.
    package let limit: Duration
    /// False on a controller that has no backup of the cluster at all.
    package var hasBackups = true
    package var cannotRestore: RestoreObstacle?
    /// It comes of how the cluster is built, so the overview says it, and it is no finding.
    package var cannotRebuild: RestoreObstacle?

    /// A backup that is due may start late and take long: it gets a second interval for that, and two hours at most.
    package static func limit(for interval: Duration) -> Duration { interval + min(interval, .minutes(120)) }

    package init(taken: UTCMoment?, now: UTCMoment, interval: Duration) {
        self.taken = taken
        age = taken.map { .seconds(max(0, now.seconds - $0.seconds)) }
        limit = Self.limit(for: interval)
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
                "this controller has no backup of the cluster",
                next:
                    "rollbook run nightly-backup; if another machine makes them, write 'silence: { backup: REASON }' into the inventory"
            )
        }
        guard let age, let text else {
            return HealthFinding(
                .wrong,
                .backup,
                "no backup on this controller is complete and proven",
                next: "rollbook backups list"
            )
        }
        guard age > limit else { return nil }
        return HealthFinding(
            .wrong,
            .backup,
            "the last proven backup is \(text) old",
            next: "rollbook runs --runbook nightly-backup"
        )
    }
}

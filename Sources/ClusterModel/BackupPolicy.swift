/// What the nightly backup contains, and how it is verified, kept and copied.
package struct BackupPolicy: Sendable, Hashable {
    package enum SnapshotSource: String, Sendable, Hashable, Codable, CaseIterable { case all, one }
    package enum Encryption: String, Sendable, Hashable, Codable, CaseIterable { case none, optional, required }
    /// What to do with a cluster that works but is not whole (a member down, a host unreachable).
    package enum WhenDegraded: String, Sendable, Hashable, Codable, CaseIterable { case store, refuse }

    /// How each new backup is tested after its publication.
    package struct Verification: Sendable, Hashable, Codable {
        /// 3 or 4.
        package var level: Int
        /// Path of the age identity file on the admin machine, for encrypted backups.
        package var identity: String?
        private var everyMs: Int64?

        package init(level: Int, identity: String?, every: Duration? = nil) {
            self.level = level
            self.identity = identity
            everyMs = every?.milliseconds
        }

        /// How often a backup is tested; nil if each one is.
        package var every: Duration? { everyMs.map { .milliseconds($0) } }
    }

    package var snapshotFrom: SnapshotSource = .all
    package var encryption: Encryption = .none
    /// age recipients (`age1…` or an SSH public key); public, so they may be in the inventory.
    package var recipients: [String] = []
    /// Only in plans of earlier releases, which stored this file's name and never read it.
    package var recipientsFile: String?
    package var whenDegraded: WhenDegraded = .store
    package var retention = RetentionPolicy()
    /// Further places that keep copies, in the order of the inventory.
    package var copies: [BackupCopy] = []
    /// Nil for level 2, which every backup gets.
    package var verification: Verification?
    /// Without effect: older plans have these two, and a plan is written again exactly as it was read.
    var metricsFile: String?
    var pingURL: String?
    /// How often backups are expected.
    package var interval: Duration = .seconds(86400)
    /// How long a backup waits for another run, and another run for a backup.
    package var lockTimeout: Duration = .minutes(10)
    /// How many of the newest backup runs keep their journals.
    package var keepRuns = 500

    package init() {}

    /// A backup may start late and take long, so it gets one more interval, but at most this.
    private static let longestGrace = Duration.minutes(120)

    /// The age at which the newest backup is overdue.
    package var maxAge: Duration { interval + min(interval, Self.longestGrace) }

    /// Whether another job starts between a backup that is left out and the moment when the newest is overdue.
    package var isFrequent: Bool { interval <= Self.longestGrace }

    /// The age of the newest backup from which a skipped backup counts as a failure.
    package var maxAgeForSkipping: Duration { isFrequent ? maxAge : interval }
}

/// Grandfather-father-son counts; the newest good backup and `minGood` good ones stay whatever the counts say.
package struct RetentionPolicy: Sendable, Hashable, Codable {
    package var last = 3
    /// Nil for none, so that the plans of earlier releases are written again as they were read.
    package var hourly: Int?
    package var daily = 7
    package var weekly = 5
    package var monthly = 12
    package var minGood = 3

    package init() {}

    /// The counts by the names of their rules, without `minGood`.
    package var counts: [(rule: String, count: Int)] {
        let hours = hourly.map { [("hourly", $0)] } ?? []
        return [("last", last)] + hours + [("daily", daily), ("weekly", weekly), ("monthly", monthly)]
    }
}

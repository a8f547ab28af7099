package import ClusterModel

/// Which backups to delete and which to keep, and why, as a pure function of the backups, the policy and the time.
package struct RetentionDecision: Sendable, Hashable {
    package struct Victim: Sendable, Hashable {
        package let id: BackupID
        package let why: String
    }
    package struct Kept: Sendable, Hashable {
        package let id: BackupID
        /// Such as `newest`, `daily 3/7`, `pinned`.
        package let rules: [String]
    }

    /// Oldest first, so that an interruption has removed the least valuable ones.
    package var delete: [Victim]
    /// Newest first.
    package var keep: [Kept]
    /// Why retention refuses to delete anything; `delete` is then empty.
    package var refusal: BackupError?

    /// The decision for a cluster that has no backups yet.
    package static let nothing = RetentionDecision(delete: [], keep: [], refusal: nil)
}

/// Decides retention by the rules of Format.md §6.
///
/// The plan deletes nothing itself.
package struct RetentionPlan: Sendable {
    /// What triggered retention.
    package enum Occasion: Sendable, Hashable {
        /// A backup run, with the backup it published, or nil when it published none.
        case afterBackup(BackupID?)
        /// `backups prune`.
        case asked

        /// Whether good backups may be deleted; after a backup run, only if the run made a new good backup.
        fileprivate func makesRoom(_ good: [BackupSummary]) -> Bool {
            guard case .afterBackup(let id) = self else { return true }
            return good.contains { $0.id == id }
        }
    }

    package var policy: RetentionPolicy
    /// How often backups are expected.
    package var interval: Duration
    package var now: UTCMoment
    package var occasion: Occasion
    /// Names in the folder that have no readable manifest.
    package var unreadable: [String] = []
    /// Backups that a run or its rollback needs.
    package var inUse: Set<BackupID> = []
    /// The newest backup that passed its restore test, where not every backup gets one.
    package var newestTested: BackupID?
    /// The number of deletions an operator agreed to, for more than half of the good backups at once.
    package var confirmedCount: Int?

    package init(policy: RetentionPolicy, interval: Duration, now: UTCMoment, occasion: Occasion) {
        self.policy = policy
        self.interval = interval
        self.now = now
        self.occasion = occasion
    }

    /// Decides over the published backups of one cluster.
    package func decide(_ backups: [BackupSummary]) -> RetentionDecision {
        let sorted = backups.sorted { $0.id > $1.id }
        let good = sorted.filter(\.isGood)
        let rules = RetentionRules(sorted, policy: policy, inUse: inUse, newestTested: newestTested, now: now)
        var decision = RetentionDecision(delete: [], keep: [], refusal: nil)
        if let refusal = refusal(sorted, good) {
            decision.refusal = refusal
            decision.keep = sorted.map { .init(id: $0.id, rules: rules.names(of: $0.id)) }
            return decision
        }
        let makesRoom = occasion.makesRoom(good)
        var newerGood = 0
        var newerWeak = 0
        var goodVictims = 0
        for backup in sorted {
            var names = rules.names(of: backup.id)
            if backup.isGood, names.isEmpty, !makesRoom { names.append("the run made no new good backup") }
            if !backup.isGood, max(newerGood, newerWeak) < policy.minGood {
                names.append("not good, and no \(policy.minGood) newer ones")
            }
            if names.isEmpty {
                if backup.isGood { goodVictims += 1 }
                let newer =
                    newerGood < policy.minGood ? "\(newerWeak) newer ones like it" : "\(newerGood) newer good backups"
                let why = backup.isGood ? "no rule keeps it" : "not good, and \(newer) exist"
                decision.delete.append(.init(id: backup.id, why: why))
            } else {
                decision.keep.append(.init(id: backup.id, rules: names))
            }
            if backup.isGood { newerGood += 1 } else { newerWeak += 1 }
        }
        decision.delete.reverse()
        let count = decision.delete.count
        if goodVictims * 2 > good.count, confirmedCount != count {
            decision.keep = sorted.map { .init(id: $0.id, rules: rules.names(of: $0.id)) }
            decision.delete = []
            decision.refusal = .retentionRefused(
                "the policy would delete \(goodVictims) of \(good.count) good backups at once (\(count) in all)",
                next: "rollbook backups prune --confirm-count \(count)"
            )
        }
        return decision
    }

    private func refusal(_ sorted: [BackupSummary], _ good: [BackupSummary]) -> BackupError? {
        let counts = policy.counts.map(\.count)
        if counts.contains(where: { $0 < 0 }) || policy.minGood < 1 {
            return .retentionPolicy("a retention count is below zero, or minGood below 1")
        }
        if counts.allSatisfy({ $0 == 0 }) { return .retentionPolicy("a policy that keeps nothing is refused") }
        if let first = unreadable.first {
            return .retentionRefused(
                "\(unreadable.count) of the backups in the folder cannot be read, the first is \(first)",
                next: "rollbook backups verify, then move away what is not a backup"
            )
        }
        if case .afterBackup(let id) = occasion, !sorted.contains(where: { $0.id == id }) {
            return .retentionRefused("this run made no new backup", next: nil)
        }
        guard let newest = sorted.first else { return nil }
        let age = newest.age(at: now)
        if age < .seconds(-300) {
            return .retentionRefused(
                "the clock may be wrong: it is \(now) and the newest backup is \(newest.id)",
                next: "set the clock"
            )
        }
        if age > interval * 2 + .seconds(7 * 86400) {
            return .retentionRefused(
                "the clock may be wrong, or backups have stopped: it is \(now) and the newest backup is \(newest.id)",
                next: "set the clock, or make a new backup"
            )
        }
        return nil
    }
}

extension RetentionPolicy {
    /// How long the backups of an upgrade are kept.
    package var timeForRollback: Duration { .seconds(86400) * max(1, daily) }
}

/// Which rules keep which backups.
private struct RetentionRules {
    private var kept: [BackupID: [String]] = [:]

    /// `backups` is newest first.
    init(
        _ backups: [BackupSummary],
        policy: RetentionPolicy,
        inUse: Set<BackupID>,
        newestTested: BackupID?,
        now: UTCMoment
    ) {
        let good = backups.filter(\.isGood)
        if let newest = good.first { kept[newest.id, default: []].append("newest") }
        for backup in good.prefix(max(0, policy.minGood)) { kept[backup.id, default: []].append("minGood") }
        for (index, backup) in good.prefix(max(0, policy.last)).enumerated() {
            kept[backup.id, default: []].append("last \(index + 1)/\(policy.last)")
        }
        add("hourly", policy.hourly ?? 0, good) { $0.id.moment.hour }
        let prefersTested = newestTested != nil
        add("daily", policy.daily, good, prefersTested: prefersTested) { $0.id.moment.day }
        add("weekly", policy.weekly, good, prefersTested: prefersTested) { $0.id.moment.week }
        add("monthly", policy.monthly, good, prefersTested: prefersTested) { $0.id.moment.month }
        if let hours = policy.hourly, hours > 0 {
            // While one host is down, no backup is good, and `minGood` alone would leave only the last few.
            let sinceGood = backups.prefix { !$0.isGood }.filter { $0.unreadable == nil }
            add("not good, hourly", hours, sinceGood) { $0.id.moment.hour }
            add("not good, daily", policy.daily, sinceGood) { $0.id.moment.day }
        }
        addUpgrades(among: backups, for: policy.timeForRollback, now: now)
        for backup in backups {
            if backup.pinned { kept[backup.id, default: []].append("pinned") }
            if backup.id == newestTested { kept[backup.id, default: []].append("newest restore test") }
            if inUse.contains(backup.id) {
                kept[backup.id, default: []].append("needed by an unfinished or recent run")
            }
        }
    }

    /// A rollback needs the backup from before the upgrade, and the daily rule would keep only the last backup of that day.
    private mutating func addUpgrades(among backups: [BackupSummary], for period: Duration, now: UTCMoment) {
        // A second run may have finished the upgrade, and a rollback then goes back to the backup of the first.
        var closing: BackupSummary?
        for backup in backups {
            if let first = backup.firstOfRun {
                closing = backup
                if backup.age(at: now) < period, backups.contains(where: { $0.id == first }) {
                    kept[backup.id, default: []].append("after an upgrade")
                }
            } else if backup.isBeforeUpgrade || backup.id == closing?.firstOfRun {
                let age = (closing ?? backup).age(at: now)
                if age < period { kept[backup.id, default: []].append("before an upgrade") }
            }
        }
    }

    func names(of id: BackupID) -> [String] { kept[id] ?? [] }

    /// Keeps the newest backup of each of the newest `count` buckets that have one; `backups` is newest first.
    ///
    /// With `prefersTested`, that is the newest one that has passed a restore test, if the bucket has such a backup.
    private mutating func add(
        _ name: String,
        _ count: Int,
        _ backups: [BackupSummary],
        prefersTested: Bool = false,
        bucket: (BackupSummary) -> Int64
    ) {
        var rest = backups[...]
        var used = 0
        while used < count, let newest = rest.first {
            let members = rest.prefix { bucket($0) == bucket(newest) }
            let tested = prefersTested ? members.first { $0.level >= 3 } : nil
            used += 1
            kept[(tested ?? newest).id, default: []].append("\(name) \(used)/\(count)")
            rest = rest.dropFirst(members.count)
        }
    }
}

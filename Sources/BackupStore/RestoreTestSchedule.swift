package import ClusterModel

/// When a new backup needs its restore test, under a policy that does not test each one.
package struct RestoreTestSchedule: Sendable {
    /// The newest good backup that has passed the level which the policy asks for.
    package let newestTested: BackupSummary?
    private let dueAfter: Duration
    private let newestFailure: BackupID?

    /// Nil if the policy tests every backup, or none.
    package init?(_ policy: BackupPolicy, _ catalogue: Catalogue) {
        guard let wanted = policy.verification, let every = wanted.every else { return nil }
        newestTested = catalogue.sets.first { $0.isGood && $0.level >= wanted.level }
        // A job may start a little earlier than the day before, which must not put the test off by a whole interval.
        dueAfter = every - policy.interval / 2
        let unreadable = catalogue.sets.filter { $0.unreadable != nil }.map(\.id)
        newestFailure = (unreadable + catalogue.bad).max()
    }

    /// The backup whose test makes that of a new backup unnecessary; nil if a test is due.
    package func recentTest(at now: UTCMoment) -> BackupSummary? {
        guard let tested = newestTested else { return nil }
        // Whatever made a later backup fail may be in the new one too.
        if let newestFailure, newestFailure > tested.id { return nil }
        let age = tested.age(at: now)
        return age >= .zero && age < dueAfter ? tested : nil
    }
}

package import ClusterModel

/// Which backups to send to a place and which copies to remove, as a pure function of both lists and the policy.
package struct CopyPlan: Sendable, Hashable {
    /// Newest first, so that the most valuable backup is safe soonest.
    package let send: [BackupID]
    package let remove: [BackupID]
    /// Why the plan skips all removals.
    package let withheld: String?

    /// Applies the place's policy to all backups that exist locally or at the place; only encrypted backups are sent.
    ///
    /// Without a policy, the place gets every encrypted backup and no copy is removed.
    package init(
        here: [BackupSummary],
        there: [BackupSummary],
        policy: RetentionPolicy?,
        interval: Duration,
        now: UTCMoment,
        inUse: Set<BackupID> = [],
        newestTested: BackupID? = nil
    ) {
        let known = Set(there.map(\.id))
        let new = here.filter { $0.encrypted && !known.contains($0.id) }
        guard let policy else {
            send = new.map(\.id).sorted(by: >)
            remove = []
            withheld = nil
            return
        }
        var plan = RetentionPlan(policy: policy, interval: interval, now: now, occasion: .asked)
        plan.inUse = inUse
        plan.newestTested = newestTested
        // The records that releases up to 0.2.0 wrote do not say which copies belong to an upgrade.
        let there = there.map { copy in
            var copy = copy
            copy.firstOfRun = copy.firstOfRun ?? here.first { $0.id == copy.id }?.firstOfRun
            return copy
        }
        let wanted = plan.decide(there + new).keep.filter { !$0.rules.isEmpty }.map(\.id)
        send = wanted.filter { !known.contains($0) }
        let sent = Set(send)
        let after = plan.decide(there + new.filter { sent.contains($0.id) })
        remove = after.delete.map(\.id)
        withheld = after.refusal?.message.event
    }
}

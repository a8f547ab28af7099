package import ClusterModel

/// What a place lacks and what it need not keep: a pure function of what is here, what is there, and its policy.
package struct CopyPlan: Sendable, Hashable {
    /// Newest first: what matters most is safe soonest.
    package let send: [BackupID]
    package let remove: [BackupID]
    /// Why nothing is removed although something might be.
    package let withheld: String?

    /// The place keeps what its policy keeps of all sets that exist here or there; only encrypted ones go there.
    ///
    /// Without a policy it gets all of them, and loses none.
    package init(
        here: [BackupSummary],
        there: [BackupSummary],
        policy: RetentionPolicy?,
        interval: Duration,
        now: UTCMoment
    ) {
        let known = Set(there.map(\.id))
        let new = here.filter { $0.encrypted && !known.contains($0.id) }
        guard let policy else {
            send = new.map(\.id).sorted(by: >)
            remove = []
            withheld = nil
            return
        }
        let plan = RetentionPlan(policy: policy, interval: interval, now: now, occasion: .asked)
        let wanted = plan.decide(there + new).keep.filter { !$0.rules.isEmpty }.map(\.id)
        send = wanted.filter { !known.contains($0) }
        let sent = Set(send)
        let after = plan.decide(there + new.filter { sent.contains($0.id) })
        remove = after.delete.map(\.id)
        withheld = after.refusal?.message.event
    }
}

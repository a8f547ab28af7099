package import ClusterModel

/// Keeps one place up to date with the store.
package struct Copier: Sendable {
    package struct Outcome: Sendable, Hashable {
        /// A set's folder at the place, and why something was not done to it.
        package struct Remark: Sendable, Hashable, Codable {
            package let id: BackupID
            package let why: String
        }

        package var sent: [BackupID] = []
        /// Copies that the policy no longer keeps, and what interruptions left.
        package var removed: [BackupID] = []
        package var kept = 0
        /// Why nothing was removed although something might have been.
        package var withheld: String?
        /// Folders that are not Rollbook's to remove.
        package var leftAlone: [Remark] = []
        /// Sets that the place should have, but whose folder holds something else.
        package var notSent: [Remark] = []
        /// The removal that failed; no further one was tried.
        package var notRemoved: Remark?
    }

    private let store: BackupStore
    private let place: any CopyPlace
    private let name: HostName
    private let time: any TimeSource
    private let transfer: CopyTransfer

    /// `newID` names scratch folders under `.staging`.
    package init(
        _ store: BackupStore,
        to place: any CopyPlace,
        named name: HostName,
        tools: ToolPath,
        time: any TimeSource,
        newID: @escaping @Sendable () -> BackupID
    ) {
        self.store = store
        self.place = place
        self.name = name
        self.time = time
        transfer = CopyTransfer(store: store, place: place, name: name, tools: tools, time: time, newID: newID)
    }

    /// Sends what the place's policy wants and it does not have, each set verified there, then removes what it need not keep.
    ///
    /// What an earlier failure kept from being sent is sent now. Nothing is removed before everything is sent, so nothing was
    /// removed when this throws for another reason than being cancelled. Without a policy nothing is ever removed,
    /// nor this time if the caller gives a `reason`.
    package func update(
        policy: RetentionPolicy?,
        interval: Duration,
        withholding reason: String? = nil,
        progress: (String) -> Void
    ) async throws(BackupError) -> Outcome {
        let folders = try await CopyFolder.all(of: store.cluster, at: place)
        let here = try store.catalogue().sets
        let pinned = Set(here.filter(\.pinned).map(\.id))
        let there = folders.compactMap { $0.summary(isPinned: pinned.contains($0.id)) }
        let plan = CopyPlan(here: here, there: there, policy: policy, interval: interval, now: time.now)
        var outcome = Outcome()
        var copies = Set(there.map(\.id))
        for (index, id) in plan.send.enumerated() {
            progress("\(name): sending \(id), \(index + 1) of \(plan.send.count)")
            switch try await transfer.send(id, over: folders.first { $0.id == id }, mayRemove: policy != nil) {
            case .sent:
                outcome.sent.append(id)
                copies.insert(id)
                try note(copies)
            case .occupied(let why): outcome.notSent.append(.init(id: id, why: why))
            }
        }
        try note(copies)
        try await ProgramCopies(store: store, place: place).send(scratch: transfer.newID) { progress("\(name): \($0)") }
        let others = folders.filter { !plan.send.contains($0.id) }
        outcome.leftAlone = others.compactMap { folder in
            folder.reasonToLeaveAlone.map { .init(id: folder.id, why: $0) }
        }
        outcome.withheld = outcome.notSent.isEmpty ? reason ?? plan.withheld : "not all backups could be sent"
        if policy != nil, outcome.withheld == nil {
            let victims = others.filter { plan.remove.contains($0.id) || isStaleRemains($0) }
            try await remove(victims.reversed(), &outcome, progress)
            copies.subtract(outcome.removed)
            // The note only serves lists, and the next run writes it again; the removals must reach the journal.
            try? note(copies)
        }
        outcome.kept = copies.count
        return outcome
    }

    /// What an interruption left is stale once it is a day old by its name: before, another controller may be sending it.
    private func isStaleRemains(_ folder: CopyFolder) -> Bool {
        guard case .unfinished = folder.kind else { return false }
        return time.now.seconds - folder.id.moment.seconds > 86400
    }

    private func remove(
        _ victims: [CopyFolder],
        _ outcome: inout Outcome,
        _ progress: (String) -> Void
    ) async throws(BackupError) {
        for folder in victims {
            progress("\(name): removing \(folder.id)")
            do throws(BackupError) {
                try await transfer.remove(folder)
                outcome.removed.append(folder.id)
            } catch {
                if case .cancelled = error { throw error }
                outcome.notRemoved = .init(id: folder.id, why: error.message.event)
                return
            }
        }
    }

    private func note(_ ids: Set<BackupID>) throws(BackupError) {
        try store.noteCopies(CopyNote(at: time.now, sets: ids.sorted(by: >)), at: name)
    }
}

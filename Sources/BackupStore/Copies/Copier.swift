package import ClusterModel

/// Keeps one place up to date with the store.
package struct Copier: Sendable {
    package struct Outcome: Sendable, Hashable {
        /// A backup's folder at the place, and why Rollbook did not send or remove it.
        package struct Remark: Sendable, Hashable, Codable {
            package let id: BackupID
            package let why: String
        }

        package var sent: [BackupID] = []
        /// Copies that the policy no longer keeps, and leftovers of interrupted transfers.
        package var removed: [BackupID] = []
        package var kept = 0
        /// Why Rollbook skipped all removals.
        package var withheld: String?
        /// Folders that Rollbook must not remove.
        package var leftAlone: [Remark] = []
        /// Backups that the place should have, but whose folder holds something else.
        package var notSent: [Remark] = []
        /// The removal that failed, after which Rollbook tried no further removals.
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

    /// Sends and verifies the backups that the place's policy keeps and the place lacks, then removes the copies it no longer needs.
    ///
    /// Backups that failed to send earlier are sent now. Removal starts only after everything is sent, so any error other than
    /// cancellation means that nothing was removed. Nothing is removed if there is no policy, or if the caller gives a `reason`.
    package func update(
        policy: RetentionPolicy?,
        interval: Duration,
        inUse: Set<BackupID> = [],
        newestTested: BackupID? = nil,
        withholding reason: String? = nil,
        progress: (String) -> Void
    ) async throws(BackupError) -> Outcome {
        let folders = try await CopyFolder.all(of: store.cluster, at: place)
        let here = try store.catalogue().sets
        let pinned = Set(here.filter(\.pinned).map(\.id))
        let there = folders.compactMap { $0.summary(isPinned: pinned.contains($0.id)) }
        let plan = CopyPlan(
            here: here,
            there: there,
            policy: policy,
            interval: interval,
            now: time.now,
            inUse: inUse,
            newestTested: newestTested
        )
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
            // Ignore a failure, so that the removals still reach the journal. Only lists use the note, and the next run rewrites it.
            try? note(copies)
        }
        outcome.kept = copies.count
        return outcome
    }

    /// An unfinished copy is stale once its id is a day old; until then, another admin machine may still be sending it.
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

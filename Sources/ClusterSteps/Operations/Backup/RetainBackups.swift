import BackupStore
package import ClusterModel
package import RunEngine

/// `backup.retain`: removes the backups that the policy no longer keeps, after a new backup is published.
///
/// The step refuses if the clock is doubtful, if a manifest is unreadable, or if too many backups would be removed.
package struct RetainBackups: Step {
    package static let kind = "backup.retain"
    package static let summary = "Remove backups that the retention policy no longer keeps"
    package static let stepClass = StepClass.idempotent
    package static let reversal = Reversal.irreversible(reason: "a removed backup is gone")

    package init() {}

    package struct Output: Codable, Sendable {
        package let removed: [String]
        package let kept: Int
        /// Why no good backup was removed; a run without a new backup removes none.
        package let withheld: String?
        /// Bad and quarantined backups that were removed because of their age; nil for none.
        package var removedSetAside: [String]?
    }

    package func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let decision = try facts.view((any BackupOutlook).self).retention()
        if let refusal = decision.refusal { return .change([PlannedChange("retention: \(refusal.message.event)")]) }
        let victims = decision.delete.map { "- \($0.id)  \($0.why)" }
        let summary =
            victims.isEmpty
            ? "nothing to remove at present; \(decision.keep.count == 1 ? "1 backup stays" : "\(decision.keep.count) backups stay")"
            : "remove \(counted(victims.count, "backup")), keep \(decision.keep.count)"
        return .change([PlannedChange(summary, diff: victims)])
    }

    package func perform(_ context: StepContext) async throws -> Output {
        let workspace = try context.service(BackupWorkspace.self)
        let policy = context.target.cluster.backup
        let published = try context.backupOutputs(of: PublishBackup.self).first?.output
        _ = try workspace.store.emptyTrash()
        let aged = try workspace.store.cleanSetAside(now: context.time.now).map(\.text)
        let setAside = aged.isEmpty ? nil : aged
        let decision = try workspace.store.planRetention(
            by: policy,
            now: context.time.now,
            occasion: .afterBackup(published?.id),
            inUse: try context.service((any BackupOutlook).self).inUse()
        )
        guard let published else {
            return Output(
                removed: [],
                kept: decision.keep.count,
                withheld: "this run made no new backup",
                removedSetAside: setAside
            )
        }
        let isGood = published.result.kind == .complete
        if let reason = try context.reasonToKeepOlderBackups {
            if !isGood { try reportIncomplete(published.result, context) }
            return Output(
                removed: [],
                kept: decision.keep.count + decision.delete.count,
                withheld: reason,
                removedSetAside: setAside
            )
        }
        let removed = try workspace.store.apply(decision)
        if !isGood { try reportIncomplete(published.result, context) }
        return Output(
            removed: removed.map(\.id.text),
            kept: decision.keep.count,
            withheld: isGood ? nil : "this run made no new good backup",
            removedSetAside: setAside
        )
    }

    /// Reports a backup that is not complete although every step succeeded, which would otherwise end without any error.
    private func reportIncomplete(_ result: BackupResult, _ context: StepContext) throws {
        let work = try context.backupResults(
            of: SaveEtcdSnapshot.kind,
            CollectFiles.kind,
            CompareKeyspace.kind
        )
        guard work.allSatisfy(\.succeeded) else { return }
        throw OperatorMessage(
            .partial,
            "the new backup is \(result.kind.rawValue): \(result.reasons.joined(separator: "; "))",
            state: "The backup is published; no complete backup was removed"
        )
    }

    package func probe(_ context: StepContext) async throws -> Probe<Output> {
        .notDone(detail: "retention decides again from the backups that exist")
    }
}

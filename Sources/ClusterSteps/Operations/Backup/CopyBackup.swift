package import BackupStore
package import ClusterModel
import RunEngine

/// Opens the places that the inventory names for copies.
package protocol CopyPlaces: Sendable {
    func open(_ copy: BackupCopy) throws -> any CopyPlace
}

/// `backup.copy`: copies the missing backups to every destination that the inventory names.
///
/// If a destination fails, the next backup tries it again; the other destinations do not wait for it.
struct CopyBackup: Step {
    static let kind = "backup.copy"
    static let summary = "Copy published backups to other places, and verify them there"
    static let stepClass = StepClass.idempotent
    static let reversal = Reversal.irreversible(reason: "each place's retention policy removes old copies")

    struct Output: Codable, Sendable {
        struct Place: Codable, Sendable {
            let name: HostName
            let sent: [String]
            let removed: [String]
            let kept: Int
            let withheld: String?
            /// Nil for none.
            let leftAlone: [Copier.Outcome.Remark]?
        }
        let places: [Place]
        /// For the run's summary, as in `StepNote`.
        let note: String?
    }

    func reasonToSkip(in cluster: Cluster) -> String? {
        cluster.backup.copies.isEmpty ? "the inventory names no place to copy backups to" : nil
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let copies = facts.cluster.backup.copies
        if let reason = reasonToSkip(in: target.cluster) { return .noop(reason) }
        return .change(copies.flatMap(Self.changes))
    }

    private static func changes(at copy: BackupCopy) -> [PlannedChange] {
        let sending = PlannedChange("copy missing backups to \(copy.name): \(copy.location)")
        guard let keep = copy.retention else { return [sending] }
        let kept = keep.counts.map { "\($0.rule) \($0.count)" }.joined(separator: ", ")
        return [sending, PlannedChange("remove Rollbook's own copies from \(copy.name), except \(kept)")]
    }

    func perform(_ context: StepContext) async throws -> Output {
        let workspace = try context.service(BackupWorkspace.self)
        let places = try context.service((any CopyPlaces).self)
        let policy = context.target.cluster.backup
        var report = CopyReport()
        for copy in policy.copies {
            do {
                let copier = Copier(
                    workspace.store,
                    to: try places.open(copy),
                    named: copy.name,
                    tools: workspace.tools,
                    time: context.time,
                    newID: workspace.newID
                )
                let outcome = try await copier.update(
                    policy: copy.retention,
                    interval: policy.interval,
                    inUse: try context.service((any BackupOutlook).self).inUse(),
                    newestTested: RestoreTestSchedule(policy, try workspace.store.catalogue())?.newestTested?.id,
                    withholding: try context.reasonToKeepOlderBackups,
                    progress: context.progress
                )
                report.add(outcome, at: copy.name)
            } catch BackupError.cancelled(let what) {
                throw BackupError.cancelled(what)
            } catch {
                let message = (error as? any OperatorMessageConvertible)?.operatorMessage.event ?? "\(error)"
                report.addFailure(message, at: copy.name)
            }
        }
        if let problem = report.problem { throw problem }
        return report.output
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        .notDone(detail: "each place is compared again with the store")
    }
}

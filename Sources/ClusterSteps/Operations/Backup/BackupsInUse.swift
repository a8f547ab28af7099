package import BackupStore
package import ClusterModel
package import RunEngine

/// The backups that retention must keep for the runs of a cluster, whatever its policy says.
package struct BackupsInUse {
    package enum Outcome {
        case unfinished, abandoned
        /// A rollback would still go back to the backup of an abandoned upgrade that this run has continued.
        case justFinished
        case finished
    }

    /// The step that makes the backup before it the one that `upgrade-rollback` goes back to.
    static let upgradeKind = "upgrade.remember"

    private var ofUnfinishedRuns: Set<BackupID> = []
    /// `abandon` does not roll back a control plane, so such an upgrade may still be half done.
    private var ofAbandonedUpgrades: Set<BackupID> = []
    private var ofRecentRuns: Set<BackupID> = []

    package init() {}

    package var all: Set<BackupID> { ofUnfinishedRuns.union(ofAbandonedUpgrades).union(ofRecentRuns) }

    /// Keeps the backup that a finished run made before its changes, and those that it used.
    package mutating func keep(_ run: RunID, _ plan: Plan?) {
        ofRecentRuns.formUnion([run.text].compactMap { BackupID($0) } + (plan.map(Self.named) ?? []))
    }

    private static func named(in plan: Plan) -> [BackupID] {
        plan.steps.flatMap(\.parameters.values).compactMap(\.stringValue).compactMap { BackupID($0) }
    }

    /// Takes the runs oldest first; `readPlan` gives nil for a plan that cannot be read.
    package mutating func add(_ run: RunID, _ outcome: Outcome, readPlan: () -> Plan?) {
        if outcome == .justFinished || outcome == .finished && ofAbandonedUpgrades.isEmpty { return }
        let own = [run.text].compactMap { BackupID($0) }
        guard let plan = readPlan() else {
            if outcome != .finished { ofUnfinishedRuns.formUnion(own) }
            return
        }
        let isUpgrade = plan.steps.contains { $0.kind == Self.upgradeKind && !$0.decision.isNothingToDo }
        let named = Self.named(in: plan)
        switch outcome {
        case .unfinished:
            ofUnfinishedRuns.formUnion(named)
            // A run that only makes a backup has nothing to roll back, and nobody resumes that of last month.
            let makesBackup = plan.steps.contains { $0.kind == PublishBackup.kind }
            if makesBackup, isUpgrade || plan.report != .backup { ofUnfinishedRuns.formUnion(own) }
        case .abandoned:
            if isUpgrade { ofAbandonedUpgrades.formUnion(own + named) }
        case .justFinished: break
        case .finished:
            if isUpgrade { ofAbandonedUpgrades = [] }
        }
    }
}

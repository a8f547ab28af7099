import ClusterModel
import RunEngine
import BackupStore

/// `backup.prove`: restores this run's backup in a scratch etcd on the admin machine.
struct ProveBackup: RepeatableStep {
    static let kind = "backup.prove"
    static let summary = "Restore this run's backup in a scratch etcd (level 3)"
    static let stepClass = StepClass.idempotent

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard facts.cluster.backup.encryption == .none else {
            return .warning("the backup is encrypted", next: "rollbook backups verify --level 3 --identity FILE")
        }
        return .change([PlannedChange("restore the backup in a scratch etcd on this machine")])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let report = try await context.service((any RestoreSource).self).prove(
            context.backupID,
            everySnapshot: true,
            identity: nil,
            context.time
        )
        if let finding = report.findings.first {
            throw OperatorMessage(.integrity, "the backup cannot be restored: \(finding.what)")
        }
        return StepNote("backup verified by a restore")
    }
}

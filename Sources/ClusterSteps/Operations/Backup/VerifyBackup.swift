import BackupStore
import ClusterModel
import RunEngine

/// `backup.verify`: verifies this run's published backup at level 3 or 4, if the inventory asks for that.
struct VerifyBackup: RepeatableStep {
    static let kind = "backup.verify"
    static let summary = "Restore the new backup on the admin machine, and read it with its API server"
    static let stepClass = StepClass.idempotent

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let wanted = facts.cluster.backup.verification
        // The backup of any other run is what its rollback relies on, so it is always tested.
        if target.isInBackupRun, let every = wanted?.every,
            let tested = try facts.view((any BackupOutlook).self).recentTest()
        {
            return .noop("a restore test is due every \(every.asWritten), and \(tested) has passed one")
        }
        return switch wanted?.level {
        case 3: .change([PlannedChange("level 3: restore the new backup in a temporary etcd")])
        case 4:
            .change([
                PlannedChange(
                    "level 4: restore the new backup in a temporary etcd, and let its own API server list all of it"
                )
            ])
        default: .noop("the inventory asks for no more than level 2")
        }
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        guard let wanted = context.cluster.backup.verification else { return StepNote() }
        let workspace = try context.service(BackupWorkspace.self)
        let (store, id) = (workspace.store, try context.backupID)
        let request = VerificationRequest(
            level: 3,
            identity: wanted.identity,
            checker: workspace.checker,
            tools: workspace.tools,
            scratch: workspace.newID(),
            deadline: .seconds(1800),
            time: context.time
        )
        context.progress("level 3")
        let report = try await store.verify(id, request)
        if let error = report.error {
            try store.markBad(id, reason: error.message.event, findings: report.findings, at: context.time.now)
            throw error
        }
        guard report.reached == 3 else { throw OperatorMessage(.refused, at: id.text, report.notes.listed) }
        try store.noteVerified(id, level: 3, at: context.time.now, run: context.run)
        guard wanted.level == 4 else { return StepNote("verified at level 3") }

        context.progress("level 4")
        let tests = try await ReadTest.all(of: id, in: store, SnapshotAccess(request))
        try tests.record(for: id, in: store, at: context.time.now, run: context.run)
        if let failure = tests.failure(of: id) { throw failure }
        let verdict = tests.hasPassed ? "verified at level 4: \(tests[0].summary)" : "verified at level 3"
        return StepNote(([verdict] + tests.unchecked.map { "not checked: \($0)" }).joined(separator: "; "))
    }
}

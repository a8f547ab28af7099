import ClusterModel
import RunEngine

/// `restore.make-writable`: disarms the alarms that were restored with a snapshot, and shrinks a database that is near its quota.
///
/// The alarms name members of the old cluster. All restored members have the same data, so even CORRUPT no longer applies.
struct MakeEtcdWritable: RepeatableStep {
    static let kind = "restore.make-writable"
    static let summary = "Disarm a backup's alarms in the restored etcd, and defragment it if it is nearly full"
    static let stepClass = StepClass.idempotent

    @Parameter("the backup's id") var backup: String
    @Parameter("the age identity file on the admin machine, for an encrypted backup") var identity = ""
    @Parameter("true: the members get the backup's manifests, with its quota") var savedQuota = false

    private static let defragmentationTimeout = Duration.minutes(10)

    private func space(_ facts: any FactReader, _ target: StepTarget) async throws -> SpaceSinceBackup {
        try await ChangesSinceBackup(
            backup,
            identity: identity,
            for: savedQuota ? .rolledBack : .present,
            facts,
            target
        )
        .space()
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let space = try await space(facts, target)
        var changes: [PlannedChange] = []
        if space.hasAlarms {
            changes.append(PlannedChange("disarm the backup's alarms", commands: ["etcdctl alarm disarm"]))
        }
        if space.needsDefragmenting {
            changes.append(
                PlannedChange(
                    "defragment every member, since the database is near its quota",
                    commands: ["etcdctl compact --physical", "etcdctl defrag"]
                )
            )
        }
        return changes.isEmpty ? .noop("the backup has no alarm, and fits etcd's quota") : .change(changes)
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let (members, pki) = (context.target.present(context.cluster.etcdHosts), context.cluster.paths.pki)
        let health = try await context.wait(within: .minutes(1), failure: "etcd is not healthy") {
            () -> Awaited<EtcdHealth> in
            let health = await EtcdHealth.now(context)
            let isWhole = health.healthy.count == members.count && !health.members.isEmpty
            return isWhole ? .done(health) : .notYet("not every member has a leader", next: Diagnosis.etcdMembers)
        }
        // Touch only the data that this run restored. An alarm that one of the restored members raised is real.
        guard try context.results(of: RestoreEtcdData.kind).count(where: \.succeeded) == members.count else {
            throw StepFault("restore.make-writable needs a stage with etcd.restore-data before it")
        }
        let isOwn: (EtcdAlarm) -> Bool = { alarm in health.members.contains { $0.id == alarm.member } }
        if let own = health.alarms.first(where: { isOwn($0) && !$0.isOutOfSpace }) {
            throw OperatorMessage(
                .integrity,
                "the restored etcd has raised the alarm \(own)",
                state: "A rollback puts the old data back"
            ).continued(by: .abandon)
        }
        // Disarm first, because etcd refuses a compaction while CORRUPT is active.
        if let first = members.first, !health.alarms.isEmpty {
            try await context.output(of: RemoteCommand(Script.disarmRestored, [pki]), on: first)
        }
        guard try await space(context.facts, context.target).needsDefragmenting else { return StepNote() }
        for member in members {
            context.progress("defragmenting \(member.name)")
            let limit = Self.defragmentationTimeout
            try await context.output(
                of: RemoteCommand(Script.compactEtcd, [pki, "0"]),
                on: member,
                deadline: limit * 2
            )
            let defragment = RemoteCommand(Script.defragmentEtcd, [pki, "\(limit.components.seconds)s", ""])
            try await context.output(of: defragment, on: member, deadline: limit * 2)
        }
        return StepNote()
    }
}

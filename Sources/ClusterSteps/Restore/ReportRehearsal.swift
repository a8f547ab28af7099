import BackupStore
import ClusterModel
import RunEngine

/// `restore.report-rehearsal`: lets Kubernetes read the rehearsed backup, and says what a restore of it would cost now.
struct ReportRehearsal: RepeatableStep {
    static let kind = "restore.report-rehearsal"
    static let summary = "Let Kubernetes read the backup, and tell the loss and the outage of a restore"
    static let stepClass = StepClass.read

    @Parameter("the age identity file on the controller, for an encrypted backup") var identity = ""

    /// What an outage takes whatever the size of the data: stopping and starting static pods, and the checks between.
    ///
    /// Measured on the practice cluster (Docs/Recovery.md).
    private static let fixedOutage = Duration.seconds(18)

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        .change([
            PlannedChange(
                "let the backup's own API server read it (level 4); tell what a restore would lose, and its outage"
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        guard let opened = try context.outputs(of: OpenRestore.self).first?.output else {
            throw StepFault("restore.report-rehearsal needs a stage with restore.open before it")
        }
        let outlook = try context.service((any RestoreOutlook).self)
        let manifest = try outlook.backup(opened.backup).manifest
        var tests: [ReadTest] = []
        var unchecked: [String] = []
        do {
            context.progress("level 4")
            tests = try await context.service((any RestoreSource).self).read(
                manifest.id,
                identity: identity.isEmpty ? nil : identity,
                context.time
            )
        } catch let lack as BackupError where lack.code == .refused {
            // A restore does not need what level 4 needs.
            unchecked.append("level 4: \(lack.message.event)")
        }
        if let failure = tests.failure(of: manifest.id) { throw failure }

        let loss =
            "all that was written in the last \(outlook.age(of: manifest.started).brief)"
            + (await writes(since: opened.revision, context))
        let etcd = Duration.milliseconds(opened.milliseconds ?? 0)
        let apiServer = tests.map(\.start).max() ?? .zero
        let outage = Duration.seconds((Self.fixedOutage + etcd + apiServer).components.seconds)
        var note = StepNote(
            "backup \(manifest.id) can be restored; that would lose \(loss), with an outage of about \(outage.brief)"
        )
        note.details =
            [
                "backup: taken \(manifest.started), revision \(opened.revision), \(opened.keys) keys, etcd \(opened.etcd)",
                "restored in a temporary etcd, with the revision and the keys of its manifest (level 3)",
            ] + tests.filter { $0.resources > 0 }.map { "\($0.summary), with the keys of \($0.master) (level 4)" }
            + (unchecked + tests.unchecked).map { "not checked: \($0)" }
            + (try context.outputs(of: PrepareEtcdData.self)).map {
                "\($0.host): its data arrived whole (\(byteCount($0.output.database.bytes))), and was removed again"
            } + [
                "not rehearsed: stopping and starting etcd and the control plane",
                "outage: \(Self.fixedOutage.brief) as on the practice cluster, and what the controller took on this data: "
                    + "\(etcd.brief) for etcd, \(apiServer.brief) for the API server",
            ]
        return note
    }

    /// Empty where they cannot be counted: no member answers, or etcd was restored since.
    private func writes(since revision: Int64, _ context: StepContext) async -> String {
        let now = await EtcdHealth.now(context).statuses.filter(\.status.answers).map(\.status.revision).max()
        guard let now, (0..<BackupStore.revisionBump).contains(now - revision) else { return "" }
        return " (\(now - revision) writes)"
    }
}

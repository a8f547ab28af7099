import BackupStore
import ClusterModel
import RunEngine

/// `restore.report-rehearsal`: lets Kubernetes read the rehearsed backup, and reports what a restore of it would cost now.
struct ReportRehearsal: RepeatableStep {
    static let kind = "restore.report-rehearsal"
    static let summary = "Let Kubernetes read the backup, and report the loss and the outage of a restore"
    static let stepClass = StepClass.read

    @Parameter("the age identity file on the admin machine, for an encrypted backup") var identity = ""

    /// The part of an outage that does not depend on the size of the data: stopping and starting static pods, and the checks between.
    ///
    /// Measured on the practice cluster (Docs/Recovery.md).
    private static let fixedOutage = Duration.seconds(18)

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        .change([
            PlannedChange(
                "let an API server with the masters' version and keys read the backup; report what a restore would lose, and its outage"
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        guard let opened = try context.outputs(of: OpenRestore.self).first?.output else {
            throw StepFault("restore.report-rehearsal needs a stage with restore.open before it")
        }
        let changes = try ChangesSinceBackup(
            opened.backup,
            identity: identity,
            for: .present,
            context.facts,
            context.target
        )
        let manifest = changes.backup
        let (tests, isLevel4, unchecked) = try await read(changes, context)

        let writes = try await changes.revisions(by: await EtcdHealth.now(context)).writes
        let loss =
            "all that was written in the last \(changes.outlook.age(of: manifest.started).brief)"
            + (writes.map { " (\($0) writes)" } ?? "")
        let rebuild = await manifest.rebuildObstacle(asking: context.facts)
        let etcd = Duration.milliseconds(opened.milliseconds ?? 0)
        let apiServer = tests.map(\.start).max() ?? .zero
        let outage = Duration.seconds((Self.fixedOutage + etcd + apiServer).components.seconds)
        var note = StepNote(
            "backup \(manifest.id) can be restored; that would lose \(loss), with an outage of about \(outage.brief)"
                + (rebuild.map { "; \($0.why)" } ?? "") + unchecked.map { "; not checked: \($0)" }.joined()
        )
        note.details =
            [
                "backup: taken \(manifest.started), revision \(opened.revision), \(opened.keys) keys, etcd \(opened.etcd)",
                "restored in a temporary etcd, with the revision and the keys of its manifest (level 3)",
                rebuild?.text ?? "the backup has the files that control-plane-rebuild needs",
            ]
            + tests.filter { $0.resources > 0 }.map {
                "\($0.summary), with the keys of \($0.master)\(isLevel4 ? " (level 4)" : " as a restore would leave them")"
            }
            + tests.unchecked.map { "not checked: \($0)" }
            + (try context.outputs(of: PrepareEtcdData.self)).map {
                "\($0.host): its data arrived whole (\(byteCount($0.output.database.bytes))), and was removed again"
            } + [
                "not rehearsed: stopping and starting etcd and the control plane",
                "outage: \(Self.fixedOutage.brief) as on the practice cluster, plus the time measured here on this data: "
                    + "\(etcd.brief) for etcd, \(apiServer.brief) for the API server",
            ]
        return note
    }

    /// Reads the backup as the masters would after a restore; throws if they could not.
    private func read(
        _ changes: ChangesSinceBackup,
        _ context: StepContext
    ) async throws -> (tests: [ReadTest], isLevel4: Bool, unchecked: [String]) {
        let id = changes.backup.id
        let servers = try await changes.apiServersAfterRestore()
        guard !servers.isEmpty else { return ([], false, ["level 4: no master has a manifest of an API server"]) }
        context.progress("level 4")
        let result: (tests: [ReadTest], isLevel4: Bool)
        do {
            let source = try context.service((any RestoreSource).self)
            result = try await source.read(id, by: servers, identity: identity.isEmpty ? nil : identity, context.time)
        } catch let lack as BackupError where lack.code == .refused {
            // A restore does not need the tools that level 4 needs, so this is not a failure.
            return ([], false, ["level 4: \(lack.message.event)"])
        }
        guard let failure = result.tests.failure(of: id) else {
            // An API server that needs a KMS for its start has read nothing.
            return (result.tests, result.isLevel4, result.tests.filter { $0.resources == 0 }.unchecked)
        }
        guard !result.isLevel4 else { throw failure }
        throw OperatorMessage(
            .integrity,
            at: id.text,
            "with the version and the keys that the masters have now, \(failure.event)",
            state: "Nothing was changed",
            next:
                "rollbook backups verify \(id) --level 4 tries the backup's own; rollbook run nightly-backup makes one that fits"
        )
    }
}

import ArgumentParser
import BackupStore
import ClusterModel
import ClusterSteps
import Journal
import RunEngine

/// `backups verify [ID] --level 0-4`: reads a backup again; level 3 restores it into a scratch etcd, level 4 starts Kubernetes on that.
struct BackupsVerifyCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "verify",
        abstract:
            "Verify a backup: 0 manifest, 1 stored hashes, 2 snapshot structure, 3 a real restore into a temporary etcd, "
            + "4 its own API server reads every object."
    )

    @Argument(help: "Backup id (else the newest).") var id: String?
    @OptionGroup var cluster: ClusterOptions
    @Option(help: "Level to reach, 0 to 4.") var level: Int = 2
    @Option(help: "age identity file, for encrypted backups from level 2 on.") var identity: String?
    @Option(help: "Folder with etcd, etcdctl and etcdutl, used in place of the cluster's own.") var tools: String?
    @Flag(help: "Verify all published backups.") var all = false

    func validate() throws {
        guard (0...4).contains(level) else { throw ValidationError("--level takes 0, 1, 2, 3 or 4") }
        guard !all || id == nil else { throw ValidationError("--all cannot be used with a backup id") }
    }

    func run() async throws {
        let backups = try Backups(cluster)
        let store = try backups.store()
        let ids = all ? try store.catalogue().sets.map(\.id) : [try backups.identify(id, in: store)]
        var codes: [ExitCode] = []
        var entries: [JSONValue] = []
        for id in ids {
            let request = request(backups)
            let outcome = try await verify(id, in: store, request)
            let report = outcome.report
            entries.append(json(of: outcome))
            if cluster.state.format == .text { show(outcome) }
            guard let error = report.error else {
                let now = backups.surroundings.time.now
                if let reached = report.reached { try store.noteVerified(id, level: reached, at: now) }
                try outcome.tests.record(for: id, in: store, at: now)
                if let failure = outcome.obstacle ?? outcome.tests.failure(of: id) {
                    codes.append(failure.code)
                    Terminal.error(failure.description)
                }
                continue
            }
            codes.append(error.code)
            try store.markBad(
                id,
                reason: error.message.event,
                findings: report.findings,
                at: backups.surroundings.time.now
            )
            Terminal.error(
                OperatorMessage(
                    error.code,
                    at: id.text,
                    error.message.event,
                    state: "It was set aside in bad/ and no longer counts as a backup; do not restore from it",
                    next: "rollbook run nightly-backup"
                ).description
            )
        }
        if cluster.state.format == .json {
            try JSONAnswer.print(
                .object(["v": .integer(1), "level": .integer(Int64(level)), "backups": .array(entries)])
            )
        }
        try noteRestoreTest(backups, failed: !codes.isEmpty)
        if !codes.isEmpty { throw CommandEnding(code: ExitCode.mostSevere(codes)) }
    }

    /// Level 4 takes longest, so it starts beside the others.
    ///
    /// It runs in isolation, and counts only if they find nothing.
    private func verify(_ id: BackupID, in store: BackupStore, _ request: VerificationRequest) async throws -> Outcome {
        guard level == 4 else { return Outcome(report: try await store.verify(id, request)) }
        store.keepUnpacked(id)
        async let tests = ReadTest.all(of: id, in: store, SnapshotAccess(request))
        var outcome = Outcome(report: try await store.verify(id, request))
        guard outcome.report.findings.isEmpty else { return outcome }
        do { outcome.tests = try await tests } catch {
            outcome.obstacle =
                (error as? any OperatorMessageConvertible)?.operatorMessage ?? OperatorMessage(.stepFailed, "\(error)")
        }
        return outcome
    }

    /// Levels 0 to 3, and level 4 if it was tried.
    private struct Outcome {
        let report: VerificationReport
        var tests: [ReadTest] = []
        /// Why level 4 could not be tried; with `--all`, the other backups are still verified.
        var obstacle: OperatorMessage?

        var findings: [Finding] { report.findings + tests.findings }
        var reached: Int? { tests.hasPassed ? 4 : report.reached }
    }

    private func request(_ backups: Backups) -> VerificationRequest {
        let named = tools.map { ToolPath([backups.surroundings.absolute($0)] + ToolPath.standard.directories) }
        var request = VerificationRequest(
            level: min(level, 3),
            identity: identity.map { backups.surroundings.absolute($0) },
            checker: SnapshotChecker(),
            tools: named ?? backups.surroundings.etcdTools,
            scratch: backups.surroundings.time.newBackupID(),
            time: backups.surroundings.time
        )
        request.prefersInstalledEtcd = named != nil
        return request
    }

    private func show(_ outcome: Outcome) {
        let report = outcome.report
        let reached = outcome.reached.map { "level \($0) reached" } ?? "no level reached"
        Terminal.answer("\(report.id): \(outcome.findings.isEmpty ? "ok" : "BAD"), \(reached)")
        for finding in outcome.findings {
            let place = finding.path.isEmpty ? "" : finding.path + " "
            Terminal.answer("  level \(finding.level): \(place)\(finding.what)".escapedOnOneLine)
        }
        for note in report.notes { Terminal.answer("  note: \(note)".escapedOnOneLine) }
        if let restore = report.restore {
            Terminal.answer(
                "  restored into etcd \(restore.etcdVersion) on loopback in \(restore.took.brief): revision "
                    + "\(restore.revision), \(restore.keys) keys, as the manifest says"
            )
        }
        if let test = outcome.tests.first, test.resources > 0 { Terminal.answer("  \(test.summary)") }
        for part in outcome.tests.unchecked { Terminal.answer("  not checked: \(part)".escapedOnOneLine) }
        for (state, words) in [(RecoveryPart.State.present, "has"), (.missing, "LACKS"), (.notUsed, "not used")] {
            let parts = report.recovery.filter { $0.state == state }.map(\.name)
            if !parts.isEmpty { Terminal.answer("  \(words): \(parts.joined(separator: ", "))") }
        }
    }

    private func json(of outcome: Outcome) -> JSONValue {
        let report = outcome.report
        let listed: JSONValue? = outcome.tests.first.map { test in
            .object([
                "apiServer": .string(test.version), "resources": .integer(Int64(test.resources)),
                "objects": .integer(Int64(test.objects)), "secrets": .integer(Int64(test.secrets)),
                "notChecked": .array(outcome.tests.unchecked.map(JSONValue.string)),
            ])
        }
        let findings = report.findings.map { "\($0.path): \($0.what)" } + outcome.tests.findings.map(\.what)
        return .object([
            "id": .string(report.id.text), "ok": .bool(findings.isEmpty),
            "reached": outcome.reached.map { .integer(Int64($0)) } ?? .null,
            "findings": .array(findings.map(JSONValue.string)), "listed": listed ?? .null,
            "restoredRevision": report.restore.map { .integer($0.revision) } ?? .null,
            "restoredKeys": report.restore.map { .integer($0.keys) } ?? .null,
            "recovery": .object(
                Dictionary(report.recovery.map { ($0.key, .string($0.state.rawValue)) }) { first, _ in first }
            ),
        ])
    }

    private func noteRestoreTest(_ backups: Backups, failed: Bool) throws {
        guard level >= 3, !failed else { return }
        let now = backups.surroundings.time.now.seconds
        let failures = Metrics.update(backups.notify, of: backups.cluster.id) { $0[.restoreTest] = now }
        if let failure = failures.first { throw failure }
    }
}

import ClusterModel
import Foundation
import Journal
import RunEngine
import Synchronization
import SystemPackage
import TestSupport
import Testing

@testable import BackupStore
@testable import RollbookCLI

@Suite("Telling others of a run", .serialized)
final class NotifierTests {
    private let folder = FileManager.default.temporaryDirectory.appending(path: "rollbook-notify-\(UUID().uuidString)")
    private let warnings = WarningList()

    init() throws {
        // As the program does: a hook that does not read must not end it.
        signal(SIGPIPE, SIG_IGN)
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    }

    deinit { try? FileManager.default.removeItem(at: folder) }

    func file(_ name: String, _ text: String, mode: Int = 0o600) throws -> String {
        let path = folder.appending(path: name).path
        try Data(text.utf8).write(to: URL(filePath: path))
        try FileManager.default.setAttributes([.posixPermissions: mode], ofItemAtPath: path)
        return path
    }

    func notifier(
        _ policy: NotifyPolicy,
        action: String = "run",
        limit: Duration = .seconds(100)
    ) throws -> Notifier {
        var notifier = Notifier(
            policy: policy,
            cluster: try #require(ClusterID("prod")),
            runbook: "nightly-backup",
            run: { RunID(moment: UTCMoment(seconds: 1_795_215_600), random: 0x9f3a_12c4) },
            action: action,
            controller: "ops1",
            user: "root",
            time: SystemTime()
        )
        notifier.limit = limit
        notifier.warn = { [warnings] in warnings.add($0) }
        return notifier
    }

    private func webhook(
        _ url: String,
        _ preset: NotifyPolicy.Preset = .generic,
        secret: String? = nil,
        on: Set<NotifyPolicy.Occasion> = Set(NotifyPolicy.Occasion.allCases)
    ) throws -> NotifyPolicy.Webhook {
        let address = NotifyPolicy.Address.url(try #require(WebAddress(url)))
        return .init(address: address, preset: preset, secretFile: secret, filter: .init(on: on))
    }

    private let failure = RunOutcome(
        .stepFailed,
        "held",
        problems: [
            OperatorMessage(.stepFailed, at: "master2/x", "it said \"no\\way\" <&>\u{1B}[2J", next: "rollbook resume")
        ]
    )

    @Test("a webhook gets the notice, signed; a receiver that checks finds the signature right")
    func signed() async throws {
        let server = try await WebhookServer()
        var policy = NotifyPolicy()
        policy.webhooks = [try webhook(server.url("/ok"), secret: try file("key", "the key\n"))]
        let notifier = try notifier(policy)
        await notifier.started()
        let start = try await server.next()
        #expect(start.method == "POST")
        #expect(start.headers["X-Rollbook-Event"] == "run.started")
        #expect(start.headers["X-Rollbook-Signature"] == start.signature)
        await notifier.ended(failure, took: .seconds(250))
        let end = try await server.next()
        #expect(end.headers["X-Rollbook-Signature"] == end.signature)
        #expect(end.headers["Content-Type"] == "application/json")
        let notice = try #require(JSONSerialization.jsonObject(with: Data(end.body.utf8)) as? [String: Any])
        #expect(notice["v"] as? Int == 1)
        #expect(notice["occasion"] as? String == "failure")
        #expect(notice["exitCode"] as? Int == 5)
        #expect(notice["durationMs"] as? Int == 250_000)
        let problem = try #require((notice["problems"] as? [[String: Any]])?.first)
        #expect(problem["event"] as? String == "it said \"no\\way\" <&>\u{1B}[2J")
        #expect(warnings.all.isEmpty)
    }

    @Test("the preset for Slack posts a text, with its special characters escaped and nothing that controls a terminal")
    func slack() async throws {
        let server = try await WebhookServer()
        var policy = NotifyPolicy()
        policy.webhooks = [.init(address: .file(try file("url", server.url("/ok") + "\n")), preset: .slack)]
        try await notifier(policy).ended(failure, took: .seconds(250))
        let message = try #require(
            JSONSerialization.jsonObject(with: Data(try await server.next().body.utf8)) as? [String: String]
        )
        #expect(Array(message.keys) == ["text"])
        let text = try #require(message["text"])
        #expect(text.hasPrefix("nightly-backup on prod ended with 5 (failed) after 4m10s (run "))
        #expect(text.contains("&lt;&amp;&gt;"))
        #expect(!text.contains("\u{1B}"))
    }

    @Test(
        "a server that never answers is abandoned, with one line; the others are told; no address is anywhere",
        .timeLimit(.minutes(2))
    )
    func silent() async throws {
        let server = try await WebhookServer()
        var policy = NotifyPolicy()
        policy.webhooks = [
            try webhook(server.url("/never/T0K3N")), try webhook(server.url("/ok")), try webhook(server.url("/error")),
        ]
        policy.pings = [.init(address: .url(try #require(WebAddress(server.url("/never/T0K3N")))))]
        var notifier = try notifier(policy, limit: .seconds(5))
        let asked = Task {
            var seen: Set<String> = []
            while seen.count < 4 { seen.insert(try await server.next().path) }
            return seen
        }
        notifier.time = LateTime(event: asked)
        let (patient, outcome) = (notifier, failure)
        async let told: Void = patient.ended(outcome, took: .seconds(1))
        #expect(try await asked.value == ["/error", "/never/T0K3N", "/never/T0K3N/fail", "/ok"])
        #expect(try Self.processes(with: "T0K3N").isEmpty, "addresses travel on standard input")
        await told
        let warning = try #require(warnings.all.first)
        #expect(warnings.all.count == 1)
        #expect(warning.hasPrefix("rollbook: warning: 3 of 4 notifications of nightly-backup did not go out: "))
        // Curl has a limit of its own, which is the first one on a busy machine.
        let late = /no answer (within 5s|in time);/
        #expect(warning.matches(of: late).count == 2 && warning.contains("webhooks[2]: "), "\(warning)")
        #expect(!warning.contains("T0K3N"))
        #expect(try Self.processes(with: "T0K3N").isEmpty)
    }

    /// Processes that show `word` in their arguments or their environment.
    private static func processes(with word: String) throws -> [String] {
        try FileManager.default.contentsOfDirectory(atPath: "/proc").filter { Int($0) != nil }.filter { id in
            ["cmdline", "environ"].contains { name in
                let bytes = FileManager.default.contents(atPath: "/proc/\(id)/\(name)")
                return bytes.map { String(decoding: $0, as: UTF8.self).contains(word) } ?? false
            }
        }
    }

    @Test("what cannot be delivered is told by its place, with the reason")
    func reasons() async throws {
        let server = try await WebhookServer()
        var policy = NotifyPolicy()
        policy.webhooks = [
            try webhook(server.url("/moved")), try webhook("http://127.0.0.1:1/x"),
            try webhook(server.url("/ok"), secret: try file("open", "x", mode: 0o644)),
            .init(address: .file("/nonexistent/url"), filter: .init(on: [.failure])),
            .init(address: .file(try file("noURL", "hello")), filter: .init(on: [.failure])),
        ]
        policy.commands = [
            .init(words: ["/bin/sh", "-c", "exit 3"]), .init(words: ["/nonexistent/program"]),
            .init(words: ["/bin/true"]),
        ]
        try await notifier(policy).ended(failure, took: .seconds(1))
        let warning = try #require(warnings.all.first)
        for part in [
            "7 of 8 notifications", "webhooks[0]: the answer was HTTP 302", "webhooks[1]: no connection",
            "webhooks[2]: ", "mode 0644; want 0600",
            "webhooks[3]: ",
            "webhooks[4]: ", "does not hold an http", "commands[0]: /bin/sh exited with code 3", "commands[1]: ",
        ] { #expect(warning.contains(part), "\(part) in \(warning)") }
        #expect(!warning.contains("commands[2]"))
    }

    @Test("a command gets the notice on standard input, and nothing of the program's environment")
    func command() async throws {
        // What every shell and every notice has is not told apart.
        let common: Set = ["PATH", "LC_ALL", "PWD", "OLDPWD", "SHLVL", "_"]
        let own = ProcessInfo.processInfo.environment.keys.filter { !common.contains($0) }
        let output = folder.appending(path: "told").path
        var policy = NotifyPolicy()
        policy.commands = [.init(words: ["/bin/sh", "-c", "cat > \"$1\"; env >> \"$1\"", "hook", output])]
        try await notifier(policy).ended(failure, took: .seconds(1))
        let told = try String(contentsOfFile: output, encoding: .utf8)
        #expect(told.hasPrefix("{\"action\":\"run\",\"cluster\":\"prod\",\"controller\":\"ops1\",\"durationMs\":1000,"))
        let given = told.split(separator: "\n").compactMap { $0.split(separator: "=").first.map(String.init) }
        #expect(own.filter(given.contains).isEmpty)
        #expect(warnings.all.isEmpty, "\(warnings.all)")
    }

    @Test("a command that does not end is killed", .timeLimit(.minutes(2)))
    func endless() async throws {
        var policy = NotifyPolicy()
        policy.commands = [.init(words: ["/bin/sleep", "8639947.11"])]
        try await notifier(policy, limit: .milliseconds(300)).ended(failure, took: .seconds(1))
        #expect(warnings.all.count == 1)
        #expect(try Self.processes(with: "8639947.11").isEmpty)
    }

    @Test("a delivery that never ends, cancelled or not, holds nobody up", .timeLimit(.minutes(1)))
    func neverEnding() async throws {
        var notifier = try notifier(NotifyPolicy(), limit: .seconds(10))
        notifier.time = TestTime()
        let (gate, opener) = AsyncStream.makeStream(of: Void.self)
        let deaf = Task { for await _ in gate {} }
        await notifier.deliver([Notifier.Delivery(name: "deaf") { await deaf.value }])
        opener.finish()
        let warning = try #require(warnings.all.first)
        #expect(warnings.all.count == 1)
        #expect(warning.contains("1 of 1 notifications of nightly-backup did not go out: deaf: no answer within 10s"))
    }

    @Test("pings follow a run: start, success, fail, and a log entry when another run was active")
    func pings() async throws {
        let server = try await WebhookServer()
        var policy = NotifyPolicy()
        policy.pings = [
            .init(address: .url(try #require(WebAddress(server.url("/check")))), runbooks: ["nightly-backup"])
        ]
        let notifier = try notifier(policy)
        await notifier.started()
        await notifier.ended(RunOutcome(.done, "done"), took: .seconds(1))
        await notifier.ended(RunOutcome(.partial, "partial"), took: .seconds(1))
        #expect(try await meetAnotherRun(notifier) != nil)
        #expect(try await server.paths(4) == ["/check/start", "/check", "/check/fail", "/check/log"])
    }

    private func lock() throws -> ClusterLock {
        ClusterLock(
            of: try #require(ClusterID("prod")),
            in: try StateDirectory.prepare(at: FilePath(folder.path + "/state")),
            for: .init(name: "a"),
            timeout: .zero,
            time: TestTime(),
            announce: { _ in }
        )
    }

    /// Lets the run meet another one; returns what the command ends with.
    private func meetAnotherRun(_ notifier: Notifier) async throws -> (any Error)? {
        let held = try lock()
        try await held.take()
        defer { held.release() }
        return await #expect(throws: (any Error).self) {
            try await notifier.follow(since: .zero, asks: true, holding: try lock()) { RunOutcome(.done, "done") }
        }
    }

    @Test(
        "a backup that meets another run is silent while the newest is recent, and reaches every channel once it is not",
        arguments: [1, 3, nil]
    )
    func skippedBackup(hoursOld: Int64?) async throws {
        let server = try await WebhookServer()
        var policy = NotifyPolicy()
        policy.webhooks = [try webhook(server.url("/hook"))]
        policy.commands = [.init(words: ["/usr/bin/tee", folder.path + "/heard"])]
        policy.backupPing = WebAddress(server.url("/backup"))
        policy.metricsFile = folder.appending(path: "runs.prom").path
        var reporting = try notifier(policy)
        (reporting.report, reporting.maxAgeForSkipping, reporting.isQuiet) = (.backup, .minutes(120), true)
        let taken = hoursOld.map { UTCMoment(seconds: reporting.time.now.seconds - $0 * 3600) }
        let sets = taken.map { [BackupSummary(id: BackupID(moment: $0, random: 1))] } ?? []
        reporting.backups = { Catalogue(sets: sets, problems: [], bad: [], quarantined: [], staging: [], trash: []) }

        let ending = try await meetAnotherRun(reporting)
        let metrics = try String(contentsOfFile: policy.metricsFile ?? "", encoding: .utf8)
        let heard = try? String(contentsOfFile: folder.path + "/heard", encoding: .utf8)
        #expect(metrics.contains("rollbook_backup_skipped_total{cluster=\"prod\"} 1"))
        if hoursOld == 1 {
            #expect((ending as? CommandEnding)?.code == .locked && heard == nil && !metrics.contains("exit_code"))
            #expect(try await server.paths(1) == ["/backup/log"])
        } else {
            let why = hoursOld == nil ? "there is no good backup" : "the newest good backup is 3h00m old"
            #expect((ending as? OperatorMessage)?.code == .locked && heard?.contains(why) == true)
            #expect(metrics.contains("rollbook_backup_last_exit_code{cluster=\"prod\"} 7"))
            #expect(Set(try await server.paths(2)) == ["/hook", "/backup/fail"])
        }
    }

    @Test("a lock that cannot be written is a failure, and a first backup that fails counts 0 sets")
    func beforeTheLock() async throws {
        let server = try await WebhookServer()
        var policy = NotifyPolicy()
        policy.backupPing = WebAddress(server.url("/backup"))
        policy.metricsFile = folder.appending(path: "runs.prom").path
        var reporting = try notifier(policy)
        reporting.report = .backup
        let lock = try lock()
        let file = folder.appending(path: "state/locks/cluster-prod.lock")
        try FileManager.default.createDirectory(at: file, withIntermediateDirectories: false)
        await #expect(throws: JournalError.self) {
            try await reporting.follow(since: .zero, asks: true, holding: lock) { RunOutcome(.done, "done") }
        }
        #expect(try await server.paths(1) == ["/backup/fail"])
        let text = try String(contentsOfFile: policy.metricsFile ?? "", encoding: .utf8)
        for sample in ["last_exit_code@ 12", "sets@ 0", "skipped_total@ 0"] {
            #expect(text.contains("rollbook_backup_" + sample.replacing("@", with: "{cluster=\"prod\"}")), "\(text)")
        }
    }

    @Test("a no at the question is nobody's news: no ping, no webhook, no figure; the same refusal of the program is")
    func declined() async throws {
        let server = try await WebhookServer()
        let metrics = folder.appending(path: "backup.prom").path
        var policy = NotifyPolicy()
        policy.webhooks = [try webhook(server.url("/hook"))]
        policy.pings = [.init(address: .url(try #require(WebAddress(server.url("/backup")))))]
        policy.metricsFile = metrics
        let reporting = try notifier(policy)
        await #expect(throws: RunOutcome.notConfirmed) {
            try await reporting.follow(since: .zero, asks: true, holding: try lock()) { throw RunOutcome.notConfirmed }
        }
        #expect(!FileManager.default.fileExists(atPath: metrics))
        let refusal = OperatorMessage(.refused, "no quorum")
        await #expect(throws: refusal) {
            try await reporting.follow(since: .zero, asks: true, holding: try lock()) { throw refusal }
        }
        #expect(Set(try await server.paths(2)) == ["/hook", "/backup/fail"])
        #expect(FileManager.default.fileExists(atPath: metrics))
    }

    @Test("only who wants to know is told: by occasion, by runbook, pings never of an abandoned run")
    func filters() async throws {
        let server = try await WebhookServer()
        var policy = NotifyPolicy()
        policy.webhooks = [
            try webhook(server.url("/success"), on: [.success]), try webhook(server.url("/failure"), on: [.failure]),
            .init(
                address: .url(try #require(WebAddress(server.url("/other")))),
                filter: .init(on: [.success, .failure], runbooks: ["preflight"])
            ),
        ]
        policy.pings = [.init(address: .url(try #require(WebAddress(server.url("/other")))), runbooks: ["preflight"])]
        let notifier = try notifier(policy)
        await notifier.started()
        await notifier.ended(RunOutcome(.partial, "partial"), took: .seconds(1))
        await notifier.ended(RunOutcome(.done, "done"), took: .seconds(1))
        await notifier.ended(RunOutcome(CancellationError()), took: .seconds(1))
        policy.pings = [.init(address: .url(try #require(WebAddress(server.url("/check")))))]
        try await self.notifier(policy, action: "abandon").ended(RunOutcome(.done, "abandoned"), took: .seconds(1))
        #expect(try await server.paths(3) == ["/success", "/failure", "/success"])
    }

    @Test("backup.ping and backup.metricsFile are told of backups, and of no other run")
    func backupKeys() async throws {
        let server = try await WebhookServer()
        let (runs, backups) = (folder.appending(path: "runs.prom").path, folder.appending(path: "backups.prom").path)
        var policy = NotifyPolicy()
        policy.backupPing = WebAddress(server.url("/backup"))
        policy.metricsFile = runs
        func backup() throws -> Notifier {
            var notifier = try notifier(policy)
            notifier.report = .backup
            return notifier
        }
        func text(_ path: String) throws -> String { try String(contentsOfFile: path, encoding: .utf8) }
        try await backup().ended(RunOutcome(.done, "done"), took: .seconds(3))
        #expect(try text(runs).contains("rollbook_backup_last_exit_code{cluster=\"prod\"} 0\n"))

        policy.backupMetricsFile = backups
        try await backup().started()
        try await backup().ended(RunOutcome(.done, "done"), took: .seconds(3))
        try await backup().ended(failure, took: .seconds(7))
        try await notifier(policy).ended(RunOutcome(.partial, "partial"), took: .seconds(1))
        var skipping = try backup()
        let recent = BackupSummary(id: BackupID(moment: skipping.time.now, random: 1))
        skipping.backups = { Catalogue(sets: [recent], problems: [], bad: [], quarantined: [], staging: [], trash: []) }
        #expect(try await meetAnotherRun(skipping) != nil)
        #expect(try await server.paths(5) == ["/backup", "/backup/start", "/backup", "/backup/fail", "/backup/log"])
        for sample in [
            "last_exit_code@ 5", "duration_seconds@ 7", "skipped_total@ 1", "last_success_timestamp_seconds@",
            "last_run_timestamp_seconds@",
        ] {
            #expect(try text(backups).contains("rollbook_backup_" + sample.replacing("@", with: "{cluster=\"prod\"}")))
        }
        // node_exporter refuses a sample that it finds in two files.
        #expect(try !text(runs).contains("rollbook_backup_") && !text(backups).contains("rollbook_run_"))
        #expect(try text(runs).contains("rollbook_run_last_exit_code"))
    }

    @Test("metrics of other runbooks and clusters stay; the last success outlives failures")
    func metrics() async throws {
        let path = folder.appending(path: "runs.prom").path
        var policy = NotifyPolicy()
        policy.metricsFile = path
        let other = "rollbook_run_last_success_timestamp_seconds{cluster=\"a\",runbook=\"preflight\"} 500\n"
        try Data(("strange{x=\"y\"} 1\nnonsense\n" + other).utf8).write(to: URL(filePath: path))
        let notifier = try notifier(policy)
        await notifier.ended(RunOutcome(.done, "done"), took: .seconds(12))
        let first = try String(contentsOfFile: path, encoding: .utf8)
        await notifier.ended(failure, took: .seconds(13))
        let text = try String(contentsOfFile: path, encoding: .utf8)
        let mine = "{cluster=\"prod\",runbook=\"nightly-backup\"}"
        #expect(text.contains("rollbook_run_last_exit_code\(mine) 5\n"))
        #expect(text.contains("rollbook_run_last_succeeded\(mine) 0\n"))
        #expect(text.contains("rollbook_run_last_duration_seconds\(mine) 13\n"))
        let success = first.split(separator: "\n").first {
            $0.hasPrefix("rollbook_run_last_success_timestamp_seconds\(mine)")
        }
        #expect(text.contains(try #require(success)))
        #expect(text.contains("rollbook_run_last_success_timestamp_seconds{cluster=\"a\",runbook=\"preflight\"} 500\n"))
        #expect(!text.contains("strange"))
        let mode = try FileManager.default.attributesOfItem(atPath: path)[.posixPermissions] as? Int
        #expect(mode == 0o644)
        for line in text.split(separator: "\n") {
            let sample = /rollbook_run_[a-z_]+\{cluster="[a-z]+",runbook="[a-z-]+"\} -?[0-9]+/
            let comment = /# (HELP|TYPE) rollbook_run_[a-z_]+ .+/
            #expect(line.wholeMatch(of: sample) != nil || line.wholeMatch(of: comment) != nil, "\(line)")
        }
        #expect(warnings.all.isEmpty)
        policy.metricsFile = "/nonexistent/x.prom"
        try await self.notifier(policy).ended(failure, took: .seconds(1))
        #expect(warnings.all.count == 1)
    }

    @Test("skipped runs are counted, a restore test outlives later runs, and a link is replaced, not written through")
    func metricsOverTime() async throws {
        let (path, canary) = (folder.appending(path: "runs.prom").path, folder.appending(path: "canary"))
        try Data("canary".utf8).write(to: canary)
        try FileManager.default.createSymbolicLink(atPath: path, withDestinationPath: canary.path)
        var policy = NotifyPolicy()
        policy.metricsFile = path
        let notifier = try notifier(policy)
        #expect(Metrics.update(policy, of: notifier.cluster) { $0[.restoreTest] = 1500 }.isEmpty)
        #expect(try await meetAnotherRun(notifier) != nil)
        await notifier.ended(failure, took: .seconds(1))
        #expect(try await meetAnotherRun(notifier) != nil)
        let text = try String(contentsOfFile: path, encoding: .utf8)
        #expect(text.contains("rollbook_run_skipped_total{cluster=\"prod\",runbook=\"nightly-backup\"} 2\n"))
        #expect(text.contains("rollbook_backup_restore_test_success_timestamp_seconds{cluster=\"prod\"} 1500\n"))
        #expect(!text.contains("rollbook_run_last_success"))
        #expect(try Data(contentsOf: canary) == Data("canary".utf8))
        #expect(
            try FileManager.default.contentsOfDirectory(atPath: folder.path).sorted() == [
                "canary", "runs.prom", "state",
            ]
        )
    }

    @Test("a notice stays small, whatever happened")
    func bounded() throws {
        let problem = OperatorMessage(.stepFailed, at: "h/x", String(repeating: "\"\\é", count: 4000), next: "n")
        let notice = RunNotice(
            occasion: .failure,
            action: "run",
            cluster: try #require(ClusterID("prod")),
            runbook: "r",
            run: RunID(moment: UTCMoment(seconds: 0), random: 0),
            moment: UTCMoment(seconds: 0),
            controller: "c",
            user: "u",
            outcome: RunOutcome(.stepFailed, "held", problems: Array(repeating: problem, count: 500)),
            took: .seconds(1)
        )
        #expect(notice.text.utf8.count < 60_000)
        #expect(notice.slackText.utf8.count < 30_000)
        #expect(notice.json["problemCount"] == .integer(500))
    }
}

/// The machine's clock, on which no sleep begins before the server was asked: how soon that is depends on what else runs.
private struct LateTime: TimeSource {
    let event: Task<Set<String>, any Error>
    private let clock = SystemTime()

    init(event: Task<Set<String>, any Error>) { self.event = event }

    var now: UTCMoment { clock.now }
    var uptime: Duration { clock.uptime }

    func sleep(for duration: Duration) async throws {
        _ = try? await event.value
        try await clock.sleep(for: duration)
    }
}

/// What was said to an operator.
final class WarningList: Sendable {
    private let lines = Mutex<[String]>([])

    var all: [String] { lines.withLock { $0 } }

    func add(_ line: String) { lines.withLock { $0.append(line) } }
}

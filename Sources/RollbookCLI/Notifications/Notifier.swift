import ClusterSteps
import BackupStore
import LocalFiles
import ClusterModel
import FoundationEssentials
import Journal
import RunEngine
import SystemPackage

/// Reports a run to the receivers that the inventory's `notify:` names.
///
/// Guarantees: all deliveries of an occasion go out at the same time and end within ten seconds; what fails is one line on standard
/// error; no outcome and no exit code depends on any of it.
struct Notifier: Sendable {
    let policy: NotifyPolicy
    let cluster: ClusterID
    let runbook: String
    /// A new run has its final id only once it holds the lock.
    let run: @Sendable () -> RunID
    let action: String
    let controller: String
    let user: String
    var time: any TimeSource
    var report = Runbook.Report.none
    var maxAgeForSkipping = BackupPolicy().maxAgeForSkipping
    /// Whether a skipped backup that is no failure prints nothing, because cron mails everything.
    var isQuiet = false
    /// The cluster's backups, for the metrics; nil where none was ever made.
    var backups: @Sendable () throws -> Catalogue? = { nil }
    /// Closes the connections to the hosts.
    var disconnect: @Sendable () async -> Void = {}
    /// Holds the last reminder about certificates that was delivered.
    var reminderFile: String?
    var limit = HTTPCall.limit
    /// Where warnings go.
    var warn: @Sendable (String) -> Void = { Terminal.error($0) }

    /// Whether this counts as a run of the runbook; abandoning a run does not.
    private var counts: Bool { action != "abandon" }

    /// Takes the lock, follows a run to any end, closes the connections to the hosts, and then reports the result.
    ///
    /// If the operator must confirm the start, a signal before that only ends the process, as a "no" does.
    func follow(
        since began: Duration,
        asks: Bool,
        holding lock: ClusterLock,
        work: @escaping @Sendable () async throws -> RunOutcome
    ) async throws {
        // The lock also keeps two runs from writing the metrics at once.
        defer { lock.release() }
        let whole: @Sendable () async throws -> RunOutcome = {
            try await lock.take()
            return try await work()
        }
        let outcome: RunOutcome
        do {
            outcome = try await asks ? whole() : SignalWatcher.shared.interruptible(whole)
        } catch let error as JournalError where error.code == .locked {
            throw await skip(because: error.message, since: began)
        } catch {
            await finish(RunOutcome(error), since: began)
            throw error
        }
        await finish(outcome, since: began)
        if outcome.code != .done { throw CommandEnding(code: outcome.code) }
    }

    private func finish(_ outcome: RunOutcome, since began: Duration) async {
        await SignalWatcher.shared.ignoringSignals {
            await disconnect()
            await ended(outcome, took: time.uptime - began)
        }
    }

    func started() async { await send(notice(.start, nil, nil), ping: "/start") }

    /// Reports that another run was active, which is no failure unless a backup is missing; returns what the command ends with.
    private func skip(because locked: OperatorMessage, since began: Duration) async -> any Error {
        record { metrics in
            metrics[.skipped, runbook] = (metrics[.skipped, runbook] ?? 0) + 1
            if report == .backup { metrics[.backupSkipped] = (metrics[.backupSkipped] ?? 0) + 1 }
        }
        let makesBackup = report == .backup && counts
        if makesBackup, let missing = whyBackupIsMissing {
            let failure = OperatorMessage(
                .locked,
                locked.event,
                state: "No backup was made, and \(missing)",
                next: locked.next
            )
            await finish(RunOutcome(failure), since: began)
            return failure
        }
        await deliver(pings("/log"))
        return makesBackup && isQuiet ? CommandEnding(code: .locked) : locked
    }

    /// Nil if the newest good backup is so new that one backup can be left out.
    private var whyBackupIsMissing: String? {
        let catalogue: Catalogue?
        do { catalogue = try DiskTimeout.run(within: .seconds(20), backups) } catch {
            return "the earlier backups cannot be read"
        }
        guard let newest = catalogue?.newestGood else { return "there is no good backup" }
        let age = newest.age(at: time.now)
        return age > maxAgeForSkipping ? "the newest good backup is \(age.brief) old" : nil
    }

    private func record(_ change: (inout Metrics) -> Void) {
        guard counts else { return }
        for failure in Metrics.update(policy, of: cluster, change) { warn(failure.description) }
    }

    func ended(_ outcome: RunOutcome, took: Duration) async {
        // Answering no at the confirmation must not page the operator on call.
        guard !outcome.isDeclined else { return }
        record { metrics in
            metrics[.end, runbook] = time.now.seconds
            metrics[.duration, runbook] = took.components.seconds
            metrics[.exitCode, runbook] = Int64(outcome.code.rawValue)
            metrics[.isSuccess, runbook] = outcome.code == .done ? 1 : 0
            if outcome.code == .done { metrics[.success, runbook] = time.now.seconds }
            if report == .backup {
                metrics[.backupEnd] = time.now.seconds
                metrics[.backupDuration] = took.components.seconds
                metrics[.backupExitCode] = Int64(outcome.code.rawValue)
                metrics[.backupSkipped] = metrics[.backupSkipped] ?? 0
                if outcome.code == .done { metrics[.backupSuccess] = time.now.seconds }
            }
            if let first = outcome.certificates {
                (metrics[.certificateEnd], metrics[.certificateDays]) = (first.end.seconds, first.daysLeft)
            }
            countBackups(in: &metrics)
        }
        await send(notice(outcome.occasion, outcome, took), ping: outcome.code == .done ? "" : "/fail")
        await remind(outcome, took)
    }

    /// Writes a count of 0 if the first backup fails, because an alert cannot fire on a sample that was never written.
    private func countBackups(in metrics: inout Metrics) {
        do {
            let catalogue = try DiskTimeout.run(within: .seconds(20), backups)
            guard catalogue != nil || report == .backup else { return }
            metrics[.sets] = Int64(catalogue?.sets.count ?? 0)
            metrics[.snapshotBytes] = catalogue?.newestGood?.snapshotBytes
            metrics[.snapshotRevision] = catalogue?.newestGood?.revision
            metrics[.verifiedLevel] = catalogue?.newestGood.map { Int64($0.level) }
            if let tested = catalogue?.sets.first(where: { $0.isGood && $0.level >= 3 }) {
                metrics[.restoreTest] = max(metrics[.restoreTest] ?? 0, tested.id.moment.seconds)
            }
        } catch {
            if report == .backup { metrics[.sets] = metrics[.sets] ?? 0 }
        }
    }

    /// Sends each reminder once; one that was missed or not delivered goes out with the next backup.
    private func remind(_ outcome: RunOutcome, _ took: Duration) async {
        guard let first = outcome.certificates, let reminder = first.reminder,
            let file = reminderFile.map({ FilePath($0) })
        else { return }
        let sent = Array("\(first.end) \(reminder)\n".utf8)
        guard (try? readFile(file, limit: 100)) != sent, await send(notice(.expiry, outcome, took), ping: nil) else {
            return
        }
        try? publish(sent, as: file.name, in: file.folder, mode: .privateFile, writer: "\(processNumber)")
    }

    private func notice(_ occasion: NotifyPolicy.Occasion, _ outcome: RunOutcome?, _ took: Duration?) -> RunNotice {
        RunNotice(
            occasion: occasion,
            action: action,
            cluster: cluster,
            runbook: runbook,
            run: run(),
            moment: time.now,
            controller: controller,
            user: user,
            outcome: outcome,
            took: took
        )
    }

    /// One notification to send, and its name in a warning.
    struct Delivery: Sendable {
        let name: String
        let work: @Sendable () async throws -> Void
    }

    @discardableResult
    private func send(_ notice: RunNotice, ping: String?) async -> Bool {
        let hooks = policy.webhooks.enumerated().filter { $1.filter.passes(notice.occasion, of: runbook) }.map {
            index,
            hook in
            Delivery(name: "webhooks[\(index)]") { try await post(notice, to: hook) }
        }
        let commands = policy.commands.enumerated().filter { $1.filter.passes(notice.occasion, of: runbook) }.map {
            index,
            command in
            Delivery(name: "commands[\(index)]") { try await CommandHook(words: command.words).run(notice.text) }
        }
        return await deliver(hooks + commands + (counts ? ping.map(pings) ?? [] : []))
    }

    private func pings(_ suffix: String) -> [Delivery] {
        var targets = policy.pings.enumerated().filter { $1.filter.passes(.start, of: runbook) }
            .map { (name: "pings[\($0)]", address: $1.address) }
        if report == .backup, let url = policy.backupPing, !targets.contains(where: { $0.address == .url(url) }) {
            targets.append((name: "backup.ping", address: .url(url)))
        }
        return targets.map { name, address in
            Delivery(name: name) {
                guard let whole = WebAddress(try Self.address(address).text + suffix) else { return }
                try await HTTPCall(address: whole).send()
            }
        }
    }

    private func post(_ notice: RunNotice, to hook: NotifyPolicy.Webhook) async throws {
        let address = try Self.address(hook.address)
        let body = notice.body(for: hook.preset)
        let key = try hook.secretFile.map { try Self.secret(in: $0) }
        let headers = notice.headers(signing: body, with: key)
        try await HTTPCall(address: address, headers: headers, body: body).send()
    }

    private static func address(_ address: NotifyPolicy.Address) throws -> WebAddress {
        switch address {
        case .url(let url): return url
        case .file(let path):
            guard let url = WebAddress(String(decoding: try Self.secret(in: path), as: UTF8.self)) else {
                throw HTTPCall.Failure(description: "\(path) does not hold an http:// or https:// address")
            }
            return url
        }
    }

    /// A key or an address, without white space at its end.
    private static func secret(in path: String) throws -> [UInt8] {
        var bytes = try SecretFile.read(path, limit: 4096)
        while let last = bytes.last, " \t\r\n".utf8.contains(last) { bytes.removeLast() }
        guard !bytes.isEmpty else { throw HTTPCall.Failure(description: "\(path) is empty") }
        return bytes
    }

    /// How one delivery ended.
    private struct DeliveryResult: Sendable {
        let name: String
        var failure: String?
    }

    /// Starts all deliveries, and waits for them until the timeout, plus a moment for those that are then cancelled.
    ///
    /// The deliveries are unstructured tasks: a task group would wait forever for a process whose exit is never noticed, and a run that is
    /// done would never end.
    ///
    /// - Returns: whether there were any deliveries, and all of them arrived.
    @discardableResult
    func deliver(_ deliveries: [Delivery]) async -> Bool {
        guard !deliveries.isEmpty else { return false }
        let late = "no answer within \(limit.inSeconds)"
        let (results, continuation) = AsyncStream.makeStream(of: DeliveryResult.self)
        let tasks = deliveries.map { delivery in
            Task {
                var result = DeliveryResult(name: delivery.name)
                do { try await delivery.work() } catch {
                    let why = error is CancellationError || Task.isCancelled ? late : "\(error)"
                    result.failure = "\(delivery.name): \(why)"
                }
                continuation.yield(result)
            }
        }
        let alarm = Task {
            try? await time.sleep(for: limit)
            for task in tasks { task.cancel() }
            try? await time.sleep(for: .seconds(2))
            continuation.finish()
        }
        var missing = Set(deliveries.map(\.name))
        var failures: [String] = []
        await withTaskCancellationHandler {
            for await result in results {
                missing.remove(result.name)
                if let failure = result.failure { failures.append(failure) }
                if missing.isEmpty { break }
            }
        } onCancel: {
            alarm.cancel()
        }
        alarm.cancel()
        failures += missing.map { "\($0): \(late)" }
        guard !failures.isEmpty else { return true }
        let list = failures.sorted().joined(separator: "; ").escapedOnOneLine
        let count = "\(failures.count) of \(deliveries.count) notifications of \(runbook)"
        warn("rollbook: warning: \(count) did not go out: \(list). This does not change the run's outcome")
        return false
    }
}

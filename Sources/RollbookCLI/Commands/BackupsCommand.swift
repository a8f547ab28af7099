import ArgumentParser
import BackupStore
import ClusterModel
import ClusterSteps
import Journal
import Manifests
import RunEngine
import SystemPackage

struct BackupsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "backups",
        abstract: "List, verify, inspect and fetch backups.",
        subcommands: [
            BackupsListCommand.self, BackupsShowCommand.self, BackupsVerifyCommand.self, BackupsPruneCommand.self,
            BackupsStatusCommand.self, BackupsInspectCommand.self, BackupsDiffCommand.self, BackupsExtractCommand.self,
            BackupsKubectlCommand.self, BackupsServeCommand.self, BackupsExportCommand.self, BackupsFetchCommand.self,
        ],
        defaultSubcommand: BackupsListCommand.self
    )
}

struct BackupsListCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(commandName: "list", abstract: "List the published backups.")

    @OptionGroup var cluster: ClusterOptions

    func run() async throws {
        let backups = try Backups(cluster)
        let catalogue = try backups.existing?.catalogue()
        let sets = catalogue?.sets ?? []
        let copies = try backups.copies()
        let elsewhere = copies.keys.filter { id in !sets.contains { $0.id == id } }.sorted(by: >)
        if cluster.state.format == .json {
            return try JSONAnswer.print(
                .object([
                    "v": .integer(1), "cluster": .string(backups.cluster.id.text),
                    "backups": .array(
                        sets.map { BackupRow($0, now: backups.surroundings.time.now, copies[$0.id] ?? []).json }
                    ),
                    "elsewhere": .array(
                        elsewhere.map { id in
                            .object([
                                "id": .string(id.text), "copies": .array((copies[id] ?? []).map { .string($0) }),
                            ])
                        }
                    ),
                    "problems": .array((catalogue?.problems ?? []).map { .string("\($0.name): \($0.what)") }),
                    "growth": .array(trends(backups, sets).map { Self.json($0, $1) }),
                ])
            )
        }
        guard !sets.isEmpty || !elsewhere.isEmpty else {
            return Terminal.answer("No backups of cluster \(backups.cluster.id) yet.")
        }
        var table = Table(
            ("BACKUP", .left),
            ("AGE", .right),
            ("RESULT", .left),
            ("LEVEL", .right),
            ("SIZE", .right),
            ("REVISION", .right),
            ("KEYS", .right),
            ("", .left)
        )
        for set in sets {
            let row = BackupRow(set, now: backups.surroundings.time.now, copies[set.id] ?? [])
            table.add(
                set.id.text,
                row.age,
                set.result.rawValue,
                String(set.level),
                row.size,
                row.revision,
                row.keys,
                row.marks
            )
        }
        for id in elsewhere {
            let age = Duration.seconds(backups.surroundings.time.now.seconds - id.moment.seconds).brief
            table.add(id.text, age, "-", "-", "-", "-", "-", "only in \((copies[id] ?? []).joined(separator: ", "))")
        }
        Terminal.answer(table.text)
        for (host, trend) in trends(backups, sets) where trend.bytesPerDay != nil {
            Terminal.answer("etcd of \(host) \(DatabaseGrowth.text(of: trend))")
        }
        for problem in catalogue?.problems ?? [] {
            Terminal.error("rollbook: note: \(problem.name.escapedOnOneLine): \(problem.what.escapedOnOneLine)")
        }
        if let catalogue, !catalogue.bad.isEmpty {
            Terminal.error(
                "rollbook: note: bad/ has \(counted(catalogue.bad.count, "backup")) that failed verification"
            )
        }
    }
}

extension BackupsListCommand {
    /// The database growth of each member in the newest backup.
    private func trends(_ backups: Backups, _ sets: [BackupSummary]) -> [(HostName, DatabaseTrend)] {
        let kept = KeptDatabases(sets, now: backups.surroundings.time.now)
        return (sets.first?.databases ?? []).compactMap { size in kept.trend(of: size.host).map { (size.host, $0) } }
    }

    private static func json(_ host: HostName, _ trend: DatabaseTrend) -> JSONValue {
        var members = trend.json
        members["host"] = .string(host.text)
        return .object(members)
    }
}

extension DatabaseTrend {
    /// The fields that every JSON answer has for a trend.
    var json: [String: JSONValue] {
        [
            "backups": .integer(Int64(backups)), "spanSeconds": .integer(span.components.seconds),
            "measure": .string(measure.rawValue), "bytesPerDay": bytesPerDay.map { .integer($0) } ?? .null,
        ]
    }
}

/// One backup as a row.
struct BackupRow {
    private let summary: BackupSummary
    private let now: UTCMoment
    /// The names of the places that have a copy of the backup.
    private let copies: [String]

    init(_ summary: BackupSummary, now: UTCMoment, _ copies: [String] = []) {
        self.summary = summary
        self.now = now
        self.copies = copies
    }

    var age: String { summary.age(at: now).brief }
    var size: String { byteCount(summary.bytes) }
    var revision: String { summary.revision.map(String.init) ?? "-" }
    var keys: String { summary.liveKeys.map(String.init) ?? "-" }
    var marks: String {
        let places = copies.isEmpty ? nil : "also in \(copies.joined(separator: ", "))"
        let unreadable = summary.unreadable == nil ? nil : "FAILED level 4"
        return [unreadable, summary.encrypted ? "encrypted" : nil, summary.pinned ? "pinned" : nil, places].compactMap {
            $0
        }
        .joined(separator: ", ")
    }

    var json: JSONValue {
        .object([
            "id": .string(summary.id.text), "ageSeconds": .integer(summary.age(at: now).components.seconds),
            "result": .string(summary.result.rawValue), "level": .integer(Int64(summary.level)),
            "bytes": .integer(summary.bytes), "revision": summary.revision.map { .integer($0) } ?? .null,
            "keys": summary.liveKeys.map { .integer($0) } ?? .null, "encrypted": .bool(summary.encrypted),
            "pinned": .bool(summary.pinned), "good": .bool(summary.isGood), "etcd": .string(summary.etcdVersion),
            "manifestSHA256": .string(summary.manifestSHA256), "copies": .array(copies.map { .string($0) }),
        ])
    }
}

struct BackupsShowCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(commandName: "show", abstract: "Show one backup: its manifest.")

    @Argument(help: "Backup id (else the newest).") var id: String?
    @OptionGroup var cluster: ClusterOptions

    func run() async throws {
        let backups = try Backups(cluster)
        let store = try backups.store()
        let id = try backups.identify(id, in: store)
        let (manifest, sha256) = try store.manifest(of: id)
        if cluster.state.format == .json {
            return try JSONAnswer.print(
                .object([
                    "v": .integer(1), "manifestSHA256": .string(sha256), "manifest": try JSONValue(encoding: manifest),
                ])
            )
        }
        Terminal.answer(
            BackupDetails(manifest, sha256: sha256, summary: try store.summary(of: id), path: store.path).text
        )
    }
}

struct BackupsPruneCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "prune",
        abstract: "Remove backups that the retention policy no longer keeps."
    )

    @OptionGroup var cluster: ClusterOptions
    @Flag(name: .shortAndLong, help: "Remove them; without this, only show what would be removed.") var yes = false
    @Option(help: "The number of removals, to confirm removing over half of the good backups.") var confirmCount: Int?

    func run() async throws {
        let backups = try Backups(cluster)
        let store = try backups.store()
        let policy = backups.cluster.backup
        // Hold the lock so that the decision is still valid when it is applied.
        let lock = yes ? try await backups.lock(for: "backups prune") : nil
        defer { lock?.release() }
        let decision = try store.planRetention(
            by: policy,
            now: backups.surroundings.time.now,
            occasion: .asked,
            inUse: try backups.inUse(),
            confirmedCount: confirmCount
        )
        var table = Table(("BACKUP", .left), ("", .left), ("WHY", .left))
        for kept in decision.keep { table.add(kept.id.text, "keep", kept.rules.joined(separator: ", ")) }
        for victim in decision.delete { table.add(victim.id.text, yes ? "remove" : "would remove", victim.why) }
        Terminal.answer(table.text)
        if let refusal = decision.refusal { throw refusal }
        guard yes else { return Terminal.answer("Nothing was removed. To remove: rollbook backups prune --yes") }
        let removed = try store.apply(decision)
        Terminal.answer("\(removed.count) removed, \(decision.keep.count) kept.")
    }
}

struct BackupsStatusCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "For monitoring: is there a good backup that is new enough?"
    )

    @OptionGroup var cluster: ClusterOptions
    @Option(help: "Maximum age: 90m, 26h, 2d (else twice backup.interval, but at most 2h more than it).") var maxAge:
        String?

    func run() async throws {
        let given = try maxAge.map(parseMaxAge)
        let backups = try Backups(cluster)
        let limit = given ?? backups.cluster.backup.maxAge
        let maxAge = maxAge ?? limit.asWritten
        let catalogue = try backups.existing?.catalogue()
        let now = backups.surroundings.time.now
        let status = catalogue.map { BackupStatus($0, maxAge: limit, now: now) }
        let newest = status?.newestGood
        let tests = catalogue.flatMap { RestoreTestSchedule(backups.cluster.backup, $0) }
        let cannotRebuild = try newest.flatMap {
            try backups.store().manifest(of: $0.id).manifest.rebuildObstacle(in: backups.cluster)
        }
        if cluster.state.format == .json {
            try JSONAnswer.print(
                .object([
                    "v": .integer(1), "cluster": .string(backups.cluster.id.text),
                    "verdict": .string(status?.verdict.rawValue ?? "none"),
                    "maxAgeSeconds": .integer(limit.components.seconds),
                    "newestGood": newest.map { BackupRow($0, now: now).json } ?? .null,
                    "newestTested": tests?.newestTested.map { BackupRow($0, now: now).json } ?? .null,
                    "cannotRestore": newest?.cannotRestore?.json ?? .null,
                    "cannotRebuild": cannotRebuild?.json ?? .null,
                ])
            )
        } else if let newest, let age = status?.age {
            let verdict = status?.verdict == .fresh ? "ok" : status?.verdict == .stale ? "TOO OLD" : "CLOCK IN DOUBT"
            Terminal.answer(
                "\(backups.cluster.id): \(verdict): newest good backup \(newest.id) is \(age.brief) old (limit \(maxAge)), "
                    + "level \(newest.level), revision \(newest.revision.map(String.init) ?? "-")"
            )
            if let tests {
                let tested = tests.newestTested.map { "\($0.id), \($0.age(at: now).brief) old, level \($0.level)" }
                Terminal.answer("  newest backup with a restore test: \(tested ?? "none")")
            }
            for obstacle in [newest.cannotRestore, cannotRebuild].compactMap(\.self) {
                Terminal.answer("  warning: \(obstacle.text)")
            }
        } else {
            Terminal.answer("\(backups.cluster.id): NONE: there is no good backup (limit \(maxAge))")
        }
        let code = status?.exitCode ?? .refused
        if code != .done { throw CommandEnding(code: code) }
    }
}

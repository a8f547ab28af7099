import BackupStore
import ClusterModel
import ClusterSteps
import class EtcdSnapshot.LastVerification
import Journal
import RunEngine
import SystemPackage

/// A read-only view of one cluster's backups on the admin machine, for planning.
struct LocalBackups: BackupOutlook {
    /// The existing folder of runs, locks and backups.
    let state: String
    let cluster: Cluster
    let time: any TimeSource
    let unpacked = UnpackedSnapshot()
    let verified = LastVerification()

    var root: String { state + "/backups" }
    var location: String { "\(root)/\(cluster.id)" }

    func obstacle(databaseBytes: [Int64]) async -> OperatorMessage? {
        do {
            _ = try await AgeEncryption.required(by: cluster.backup, tools: .standard, time: time)
            if let store = try existing() {
                try store.requireSpace(databaseBytes: databaseBytes)
            } else {
                try BackupStore.requireSpace(databaseBytes: databaseBytes, under: state)
            }
            return nil
        } catch {
            return error.message
        }
    }

    func retention() throws -> RetentionDecision {
        guard let store = try existing() else { return .nothing }
        return try store.planRetention(
            by: cluster.backup,
            now: time.now,
            occasion: .asked,
            inUse: try inUse()
        )
    }

    func inUse() throws -> Set<BackupID> {
        guard let folder = try StateDirectory.existing(at: FilePath(state)) else { return [] }
        var needed = BackupsInUse()
        var kinds = BackupRuns()
        let keepsHours = cluster.backup.retention.hourly ?? 0 > 0
        for run in try folder.outlines(of: cluster.id) {
            let age = Duration.seconds(time.now.seconds - (run.last?.time.seconds ?? 0))
            let outcome: BackupsInUse.Outcome =
                switch run.result {
                case .done, .partial: age < cluster.backup.retention.timeForRollback ? .justFinished : .finished
                case .abandoned: .abandoned
                case .held, nil: .unfinished
                }
            needed.add(run.run, outcome) { run.plan }
            // With one backup a day, the rule `last` keeps such a backup for days. With frequent ones, it is gone within the hour.
            if keepsHours, outcome == .justFinished, !kinds.isOfBackupRunbook(run) { needed.keep(run.run, run.plan) }
        }
        return needed.all
    }

    func recentTest() throws -> BackupID? {
        guard let catalogue = try existing()?.catalogue() else { return nil }
        return RestoreTestSchedule(cluster.backup, catalogue)?.recentTest(at: time.now)?.id
    }

    /// The newest good backup for that use; if there is none, the newest good one, so that the refusal can say what it lacks.
    func latest(for use: BackupUse, among catalogue: Catalogue?) throws -> Manifest? {
        guard let store = try existing() else { return nil }
        var newest: Manifest?
        for set in catalogue?.sets ?? [] where set.isGood {
            let manifest = try store.manifest(of: set.id).manifest
            if !use.passesOver(manifest, in: cluster) { return manifest }
            newest = newest ?? manifest
        }
        return newest
    }

    /// The id that an alias stands for; nil if there is no such backup.
    func find(
        _ alias: BackupAlias,
        for use: BackupUse,
        without: [HostName],
        _ facts: any FactReader
    ) async throws -> String? {
        switch alias {
        case .latest:
            return try latest(for: use, among: existing()?.catalogue())?.id.text
        case .beforeUpgrade:
            let run = try await LastUpgrade.run(without: without, facts)
            if try existing()?.catalogue().sets.contains(where: { $0.id.text == run }) == true { return run }
            throw OperatorMessage(
                .refused,
                at: location,
                "the backup \(run), which the last upgrade made first, is not here",
                next: "if it has a copy elsewhere: rollbook backups fetch \(run) --from PLACE"
            )
        }
    }

    /// The store, or nil when no backup was ever made.
    func existing() throws(BackupError) -> BackupStore? {
        do {
            return try BackupStore(root: root, cluster: cluster.id, create: false, unpacked: unpacked)
        } catch .notFound { return nil }
    }
}

/// The kept backups, read once, as a history of the databases' growth.
struct KeptDatabases: DatabaseHistory {
    private let sets: [BackupSummary]
    private let now: UTCMoment

    /// Nil when there is no backup here, or this user may not read them.
    init?(_ backups: LocalBackups) {
        guard let sets = try? backups.existing()?.catalogue().sets, !sets.isEmpty else { return nil }
        self.init(sets, now: backups.time.now)
    }

    init(_ sets: [BackupSummary], now: UTCMoment) { (self.sets, self.now) = (sets, now) }

    var newestGood: BackupSummary? { sets.first(where: \.isGood) }

    func trend(of host: HostName) -> DatabaseTrend? { DatabaseTrend(of: host, in: sets, now: now) }
}

extension TimeSource {
    /// Gives a new id each time, for scratch folders.
    var newBackupID: @Sendable () -> BackupID { { BackupID(moment: now, random: .random(in: .min ... .max)) } }
}

extension Surroundings {
    /// Where to look for etcd's tools: an admin machine may keep them in a separate folder that is in PATH.
    var etcdTools: ToolPath {
        let path = (environment["PATH"] ?? "").split(separator: ":").map(String.init).filter { $0.hasPrefix("/") }
        return ToolPath(path + ToolPath.standard.directories)
    }
}

import ClusterModel
@testable import ClusterSteps
import RunEngine
import TestSupport
import Testing

@testable import BackupStore

/// A backup as planning a restore sees it, with one thing special about it.
struct CannedRestore: RestoreOutlook {
    enum Special: String {
        case nothing = ""
        case missing, otherCluster, encrypted, noSnapshot, degraded, older, huge, otherCA, noRoom, noEtcd, noIsolation,
            unreadable
    }

    static let id = "20261120T021500Z-9f3a12c4"

    let cluster: ClusterID
    let special: Special
    var archives: [StoredArchive] = []
    var members: [EtcdMember] = []
    var programs: [String]?

    init(of cluster: ClusterID, _ special: String = "") throws {
        guard let special = Special(rawValue: special) else { throw OperatorMessage(.usage, "\(special) is no case") }
        self.cluster = cluster
        self.special = special
    }

    func unreadable(_ id: BackupID) -> String? { special == .unreadable ? "secrets cannot be read" : nil }

    func newestGood(where fits: (Manifest) -> Bool) throws -> Manifest? {
        let manifest = try backup(Self.id).manifest
        return fits(manifest) ? manifest : nil
    }

    func has(_ kept: KeptPrograms) -> Bool { programs?.contains(kept.name) == true }

    func highestRevision() -> Int64 { 990 }

    /// Seven hours after the backup.
    var now: UTCMoment { UTCMoment(seconds: 1_795_166_100) }

    func etcdVersion(for manifest: Manifest) throws -> ProgramVersion {
        try requireEtcd(for: manifest)
        return try #require(ProgramVersion(manifest.etcd.version))
    }

    func obstacle(toRestoring manifest: Manifest, members: Int) -> RestoreObstacle? {
        special == .noIsolation ? RestoreObstacle(why: "nothing runs here", next: "allow it") : nil
    }

    func requireRestorable(_ id: BackupID, members: Int, identity: String?) throws {
        guard special != .noRoom else { throw OperatorMessage(.storage, "no room for \(members) members") }
    }

    func requireEtcd(for manifest: Manifest) throws {
        if [.noEtcd, .noIsolation].contains(special) {
            throw BackupError.toolMissing("no etcd is here", next: "install it")
        }
    }

    func requireRunnable(architecture: String) throws {
        if special == .noIsolation {
            throw BackupError.toolMissing("nothing for \(architecture) runs here", next: "allow it")
        }
    }

    func backup(_ id: String) throws -> (manifest: Manifest, level: Int) {
        guard special != .missing, id == Self.id, let known = BackupID(id), let run = RunID(id),
            let host = HostName("master1"), let other = ClusterID("other"),
            let started = UTCMoment("2026-11-20T02:15:00.000Z"),
            let plain = FileDigest(
                bytes: special == .huge ? 60 << 30 : 1_294_336,
                sha256: String(repeating: "5a", count: 32)
            )
        else { throw BackupError.notFound(id) }
        let facts = SnapshotFacts(
            revision: special == .older ? 700 : 990,
            totalKeys: 812,
            liveKeys: 412,
            hash: 42,
            pageSize: 4096,
            leasedKeys: 3
        )
        let file = StoredFile(
            .snapshot(of: host),
            encryption: special == .encrypted ? .age : .none,
            plain: plain,
            stored: plain
        )
        var manifest = Manifest(
            id: known,
            cluster: special == .otherCluster ? other : cluster,
            topology: .stacked,
            started: started,
            published: started,
            run: run,
            program: "rollbook 0.1.0",
            controller: "ops",
            policy: TakenPolicy(BackupPolicy()),
            result: special == .degraded
                ? BackupResult(.degraded, reasons: ["master3 did not answer"]) : .complete,
            etcd: EtcdState(
                clusterID: "fedf4c5d1b2a3948",
                version: "3.5.16",
                leader: "244fae6a94d3b9a0",
                revisionAtGate: facts.revision,
                members: members
            ),
            snapshots: special == .noSnapshot
                ? [] : [StoredSnapshot(host: host, member: "244fae6a94d3b9a0", file: file, facts: facts)],
            archives: archives,
            verification: VerificationMark(level: 2, at: started),
            identity: ClusterIdentity(caFingerprint: special == .otherCA ? String(repeating: "c4", count: 32) : nil)
        )
        manifest.programs = programs
        return (manifest, 2)
    }
}

/// A fortnight of backups, in which every member's database grew.
struct CannedHistory: DatabaseHistory {
    func trend(of host: HostName) -> DatabaseTrend? {
        DatabaseTrend(backups: 14, span: .seconds(13 * 86_400), measure: .inUse, bytesPerDay: 12 << 20)
    }
}

/// A backup that restores, without etcd's tools: what hosts get of it they are told by `SimulatedEtcd`.
struct CannedRestoreSource: RestoreSource {
    let cluster: ClusterID

    func prove(
        _ id: BackupID,
        everySnapshot: Bool,
        identity: String?,
        _ time: any TimeSource
    ) async throws -> VerificationReport {
        VerificationReport(id: id, reached: 3, findings: [], notes: [], restore: nil)
    }

    func archive(of programs: KeptPrograms) throws -> any ByteSource { throw BackupError.notFound(programs.name) }

    func read(
        _ id: BackupID,
        by servers: [ArchivedAPIServer],
        identity: String?,
        _ time: any TimeSource
    ) -> (tests: [ReadTest], isLevel4: Bool) { ([], false) }

    func prepareDatabase(of id: BackupID, for member: RestoredMember, identity: String?, _ time: any TimeSource) throws
    {
        throw BackupError.toolFailed("etcdutl", why: "a restore has to work without a database made in advance")
    }

    func memberData(
        of id: BackupID,
        as member: RestoredMember,
        decompressors: [FileCompression],
        identity: String?,
        _ time: any TimeSource
    ) async throws -> PackedMember {
        let digest = FileDigest(of: Array(member.name.utf8))
        return PackedMember(archive: "/dev/null", packed: digest, database: digest) { () throws(BackupError) in }
    }
}

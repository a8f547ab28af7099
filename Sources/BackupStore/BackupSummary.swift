package import ClusterModel

/// One published backup as lists, retention and monitoring see it.
package struct BackupSummary: Sendable, Hashable {
    package let id: BackupID
    package let result: BackupResult.Kind
    /// The highest verification level that the backup has passed, before or after publication.
    package let level: Int
    package let pinned: Bool
    package let encrypted: Bool
    /// Bytes of all stored files.
    package let bytes: Int64
    /// The revision of the snapshot that a restore would choose; nil if the backup has no snapshot.
    package let revision: Int64?
    package let liveKeys: Int64?
    package let snapshotBytes: Int64?
    package let etcdVersion: String
    package let manifestSHA256: String
    package let files: Int
    /// The etcd cluster id, in hexadecimal; a restore changes it.
    package let etcdCluster: String
    /// The database size of each member whose snapshot is in the backup.
    package let databases: [DatabaseSize]
    /// Why Kubernetes could not read the backup at level 4; nil unless that check ran and failed.
    package var unreadable: String?
    /// Why the admin machine could not have restored the backup when it was taken; nil if it could.
    package var cannotRestore: RestoreObstacle?
    /// The first backup of the same run, such as the one before an upgrade; nil if this backup is the first.
    package var firstOfRun: BackupID?
    /// Whether an upgrade made this backup before its first change, so that a rollback needs it.
    package var isBeforeUpgrade = false

    package init(
        id: BackupID,
        result: BackupResult.Kind = .complete,
        level: Int = 2,
        pinned: Bool = false,
        encrypted: Bool = false,
        bytes: Int64 = 0,
        revision: Int64? = nil,
        liveKeys: Int64? = nil,
        snapshotBytes: Int64? = nil,
        etcdVersion: String = "",
        manifestSHA256: String = "",
        files: Int = 0,
        etcdCluster: String = "",
        databases: [DatabaseSize] = []
    ) {
        self.id = id
        self.result = result
        self.level = level
        self.pinned = pinned
        self.encrypted = encrypted
        self.bytes = bytes
        self.revision = revision
        self.liveKeys = liveKeys
        self.snapshotBytes = snapshotBytes
        self.etcdVersion = etcdVersion
        self.manifestSHA256 = manifestSHA256
        self.files = files
        self.etcdCluster = etcdCluster
        self.databases = databases
    }

    init(_ manifest: Manifest, _ digest: FileDigest, level: Int, pinned: Bool) {
        let best = manifest.bestSnapshot
        self.init(
            id: manifest.id,
            result: manifest.result.kind,
            level: level,
            pinned: pinned,
            encrypted: manifest.files.contains { $0.encryption == .age },
            bytes: manifest.files.reduce(0) { $0 + $1.stored.bytes },
            revision: best?.facts.revision,
            liveKeys: best?.facts.liveKeys,
            snapshotBytes: best?.file.plain.bytes,
            etcdVersion: manifest.etcd.version,
            manifestSHA256: digest.sha256,
            files: manifest.files.count,
            etcdCluster: manifest.etcd.clusterID,
            databases: manifest.snapshots.map { DatabaseSize($0) }
        )
        if manifest.run.text != manifest.id.text { firstOfRun = BackupID(manifest.run.text) }
        isBeforeUpgrade = manifest.beforeUpgrade == true
    }

    /// Whether retention and `backups status` count the backup: complete, verified to level 2 or higher, not known to be unreadable.
    package var isGood: Bool { level >= 2 && result == .complete && unreadable == nil }

    /// The time since the backup started; negative if the clock was set back.
    package func age(at now: UTCMoment) -> Duration { .milliseconds(now.milliseconds - id.moment.milliseconds) }
}

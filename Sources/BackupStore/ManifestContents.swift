package import ClusterModel

/// The state of etcd that the gate read before the first snapshot.
package struct EtcdState: Sendable, Hashable, Codable {
    /// Hexadecimal, as `etcdctl member list` prints ids, because they are too large for exact JSON numbers.
    package var clusterID: String
    package var version: String
    package var leader: String
    package var revisionAtGate: Int64
    package var members: [EtcdMember]
    /// The HashKV that was equal on several members, when it was read.
    package var keyspaceHash: KeyspaceHash?

    package init(
        clusterID: String,
        version: String,
        leader: String,
        revisionAtGate: Int64,
        members: [EtcdMember],
        keyspaceHash: KeyspaceHash? = nil
    ) {
        self.clusterID = clusterID
        self.version = version
        self.leader = leader
        self.revisionAtGate = revisionAtGate
        self.members = members
        self.keyspaceHash = keyspaceHash
    }
}

/// One member from etcd's member list.
package struct EtcdMember: Sendable, Hashable, Codable {
    package var id: String
    package var name: String
    package var peerURLs: [String]
    package var clientURLs: [String]
    package var isLearner: Bool

    package init(id: String, name: String, peerURLs: [String], clientURLs: [String], isLearner: Bool = false) {
        self.id = id
        self.name = name
        self.peerURLs = peerURLs
        self.clientURLs = clientURLs
        self.isLearner = isLearner
    }
}

/// A hash of the keys at one revision, comparable between members with the same compaction revision.
package struct KeyspaceHash: Sendable, Hashable, Codable {
    package var revision: Int64
    package var hash: UInt32
    package var compactRevision: Int64
    /// The ids of the members that had this hash.
    package var members: [String]

    package init(revision: Int64, hash: UInt32, compactRevision: Int64, members: [String]) {
        self.revision = revision
        self.hash = hash
        self.compactRevision = compactRevision
        self.members = members
    }
}

/// A file of the backup, with the digests of its plain and its stored bytes.
package struct StoredFile: Sendable, Hashable, Codable {
    /// Path within the backup, with `.zst` or `.gz` when compressed, and `.age` when encrypted.
    package let path: String
    /// Nil for an uncompressed file, as in every backup from earlier releases.
    package let compression: FileCompression?
    package let encryption: FileEncryption
    package let plain: FileDigest
    package let stored: FileDigest

    init(
        _ name: BackupFileName,
        compression: FileCompression? = nil,
        encryption: FileEncryption,
        plain: FileDigest,
        stored: FileDigest
    ) {
        path = "\(name.folder.rawValue)/\(name.storedLeaf(compression, encryption))"
        self.compression = compression
        self.encryption = encryption
        self.plain = plain
        self.stored = stored
    }

    /// The validated name, or nil if this module would never write that path.
    package var name: BackupFileName? {
        let suffix = (compression?.suffix ?? "") + encryption.suffix
        return path.hasSuffix(suffix) ? BackupFileName(String(path.dropLast(suffix.count))) : nil
    }

    /// Whether the stored bytes are the snapshot or archive itself.
    var isPlainText: Bool { compression == nil && encryption == .none }
}

/// One etcd snapshot of the backup.
package struct StoredSnapshot: Sendable, Hashable, Codable {
    package var host: HostName
    /// etcd's id of the member, hexadecimal.
    package var member: String
    package var file: StoredFile
    package var facts: SnapshotFacts

    package init(host: HostName, member: String, file: StoredFile, facts: SnapshotFacts) {
        self.host = host
        self.member = member
        self.file = file
        self.facts = facts
    }
}

/// One archive of files.
package struct StoredArchive: Sendable, Hashable, Codable {
    package enum Kind: String, Sendable, Hashable, Codable { case master, worker, loadBalancer, etcd, cluster }

    /// Nil for archives of objects that belong to no host.
    package var host: HostName?
    package var kind: Kind
    package var file: StoredFile
    package var entries: [ArchiveEntry]
    package var checks: [SourceCheck]

    package init(host: HostName?, kind: Kind, file: StoredFile, entries: [ArchiveEntry], checks: [SourceCheck] = []) {
        self.host = host
        self.kind = kind
        self.file = file
        self.entries = entries
        self.checks = checks
    }
}

/// One entry of a tar archive.
package struct ArchiveEntry: Sendable, Hashable, Codable {
    package enum Kind: String, Sendable, Hashable, Codable { case file, directory, symlink, hardlink, other }

    package var path: String
    package var type: Kind
    /// Permission bits.
    package var mode: UInt32
    package var uid: UInt64
    package var gid: UInt64
    package var bytes: Int64
    /// The SHA-256 of a regular file's content.
    package var sha256: String?
    /// Where a link leads.
    package var target: String?

    package init(
        path: String,
        type: Kind,
        mode: UInt32,
        uid: UInt64,
        gid: UInt64,
        bytes: Int64,
        sha256: String? = nil,
        target: String? = nil
    ) {
        self.path = path
        self.type = type
        self.mode = mode
        self.uid = uid
        self.gid = gid
        self.bytes = bytes
        self.sha256 = sha256
        self.target = target
    }
}

/// The result of checking the archived files on the host (`haproxy -c`, `keepalived -t`, `nginx -t`).
package struct SourceCheck: Sendable, Hashable, Codable {
    package enum Verdict: String, Sendable, Hashable, Codable { case ok, failed, notRun }

    package var program: String
    package var command: String
    package var verdict: Verdict
    package var output: String

    package init(program: String, command: String, verdict: Verdict, output: String) {
        self.program = program
        self.command = command
        self.verdict = verdict
        self.output = output
    }
}

package import class EtcdSnapshot.SnapshotFile
import SystemPackage

/// The facts read from a valid snapshot file.
package struct SnapshotFacts: Sendable, Hashable, Codable {
    package var revision: Int64
    /// Entries over all buckets, as etcdctl up to 3.5 counts.
    package var totalKeys: Int64
    /// Keys a reader of etcd sees.
    package var liveKeys: Int64
    /// The live keys with a lease, which expire unless a client renews it; nil in manifests of earlier releases.
    package var leasedKeys: Int64?
    /// CRC-32C as `etcdctl snapshot status` computes it.
    package var hash: UInt32
    package var pageSize: Int64
    /// Nil unless the file has a storage version, as in etcd 3.6 and later.
    package var storageVersion: String?
    /// The UID of the namespace `kube-system`, which identifies the cluster; nil if it is absent or encrypted at rest.
    package var kubeSystemUID: String?
    /// The size of the database without its free pages; nil in manifests of earlier releases.
    package var inUseBytes: Int64?
    /// The members stored in the database, which etcd 3.6 uses and 3.5 ignores; nil in manifests of earlier releases.
    package var members: [StoredMember]?

    package init(
        revision: Int64,
        totalKeys: Int64,
        liveKeys: Int64,
        hash: UInt32,
        pageSize: Int64,
        storageVersion: String? = nil,
        kubeSystemUID: String? = nil,
        inUseBytes: Int64? = nil,
        leasedKeys: Int64? = nil,
        members: [StoredMember]? = nil
    ) {
        self.revision = revision
        self.totalKeys = totalKeys
        self.liveKeys = liveKeys
        self.hash = hash
        self.pageSize = pageSize
        self.storageVersion = storageVersion
        self.kubeSystemUID = kubeSystemUID
        self.inUseBytes = inUseBytes
        self.leasedKeys = leasedKeys
        self.members = members
    }

    /// Whether a file with these facts can be the one whose manifest recorded `stored`.
    ///
    /// Manifests of earlier releases do not name the namespace's UID, the bytes in use, the keys with a lease and the stored members.
    func agree(with stored: SnapshotFacts) -> Bool {
        var comparable = self
        if stored.kubeSystemUID == nil { comparable.kubeSystemUID = nil }
        if stored.inUseBytes == nil { comparable.inUseBytes = nil }
        if stored.leasedKeys == nil { comparable.leasedKeys = nil }
        if stored.members == nil { comparable.members = nil }
        return comparable == stored
    }

    /// How many keys an etcd restored from this snapshot may have, given that any lease may have expired.
    package var restoredKeys: ClosedRange<Int64> { liveKeys - min(liveKeys, max(0, leasedKeys ?? 0))...liveKeys }
}

/// A member of etcd in the database of a snapshot.
package struct StoredMember: Sendable, Hashable, Codable {
    /// Hexadecimal, as `etcdctl member list` prints it.
    package var id: String
    package var isLearner: Bool

    package init(id: String, isLearner: Bool) {
        self.id = id
        self.isLearner = isLearner
    }
}

/// A valid snapshot file.
///
/// Checking its trailer hashes all of it, so its digest costs no further reading.
package struct CheckedSnapshot: Sendable {
    package let facts: SnapshotFacts
    package let digest: FileDigest

    package init(facts: SnapshotFacts, digest: FileDigest) {
        self.facts = facts
        self.digest = digest
    }
}

/// Reads and verifies a plain snapshot file: SHA-256 trailer, database pages, content.
package protocol SnapshotChecking: Sendable {
    /// Throws `SnapshotFault` for any file but a valid snapshot.
    func check(_ file: SnapshotFile) throws(SnapshotFault) -> CheckedSnapshot
}

extension SnapshotChecking {
    func check(_ plain: CopiedFile) throws(SnapshotFault) -> CheckedSnapshot {
        let file: SnapshotFile
        do { file = try SnapshotFile(adopting: try plain.descriptor.duplicateClosedOnExec().rawValue) } catch {
            throw SnapshotFault("cannot be read: \(error)")
        }
        return try check(file)
    }
}

/// Why a file is not a valid snapshot, as one sentence without its full stop.
package struct SnapshotFault: Error, Sendable, Hashable, CustomStringConvertible {
    package let description: String

    package init(_ description: String) { self.description = description }
}

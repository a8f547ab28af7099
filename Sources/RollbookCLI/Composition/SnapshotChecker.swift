import BackupStore
import class EtcdSnapshot.LastVerification
import class EtcdSnapshot.SnapshotFile
import struct EtcdSnapshot.SnapshotReport

/// Verifies snapshots for the backup store with Rollbook's own reader.
struct SnapshotChecker: SnapshotChecking {
    /// For a restore, whose plan has verified the same file.
    var earlier: LastVerification?

    func check(_ file: SnapshotFile) throws(SnapshotFault) -> CheckedSnapshot {
        let report: SnapshotReport
        do { report = try (earlier ?? LastVerification()).report(of: file) } catch { throw SnapshotFault("\(error)") }
        guard let digest = FileDigest(bytes: Int64(clamping: report.fileSize), sha256: report.fileSHA256) else {
            throw SnapshotFault("its SHA-256 could not be computed")
        }
        let facts = SnapshotFacts(
            revision: report.revision,
            totalKeys: Int64(clamping: report.totalKeys),
            liveKeys: Int64(clamping: report.liveKeys),
            hash: report.hash,
            pageSize: Int64(report.pageSize),
            storageVersion: report.storageVersion,
            kubeSystemUID: report.kubeSystemUID,
            inUseBytes: Int64(clamping: report.pagesReachable * report.pageSize),
            leasedKeys: Int64(clamping: report.leasedKeys),
            members: report.members.map { StoredMember(id: String($0.id, radix: 16), isLearner: $0.isLearner) }
        )
        return CheckedSnapshot(facts: facts, digest: digest)
    }
}

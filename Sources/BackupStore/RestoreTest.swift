import ClusterModel
import SystemPackage

/// What a running etcd reported about a restored snapshot.
package struct RestoreFacts: Sendable, Hashable {
    package let etcdVersion: String
    package let revision: Int64
    package let keys: Int64
    /// A key that was read together with its value; nil when there are no keys.
    package let sampleKey: String?
    package let took: Duration
    /// The snapshot's facts, including the number of leased keys even if the manifest lacks it.
    package let snapshot: SnapshotFacts
    /// Whether the snapshot has the configuration that `kubeadm join` and `upgrade` read.
    package let hasKubeadmConfig: Bool
}

/// Level 3: restores a snapshot into a scratch folder, starts etcd on it, queries etcd, and stops it.
struct RestoreTest {
    let etcd: EtcdChoice
    let deadline: Duration

    /// Returns what etcd reported, and how that differs from the manifest.
    func run(
        snapshot: FileDescriptor,
        expecting facts: SnapshotFacts,
        in scratch: Directory
    ) async throws(BackupError) -> (facts: RestoreFacts?, findings: [String]) {
        let started = etcd.time.uptime
        return try await etcd.inRoom(under: scratch, deadline: deadline) { etcd in
            if let complaint = try await etcd.restore(snapshot) {
                return (nil, ["does not restore with \(etcd.restorerName): \(complaint)"])
            }
            let revision = try await etcd.start()
            let all = try await etcd.get(["", "--prefix", "--limit=1"])
            let configuration = try await etcd.get([RecoveryContents.configurationKey, "--keys-only"])
            let answer = RestoreFacts(
                etcdVersion: etcd.tools.version.description,
                revision: revision,
                keys: all.count,
                sampleKey: all.keys.first?.name,
                took: etcd.room.time.uptime - started,
                snapshot: facts,
                hasKubeadmConfig: configuration.count == 1
            )
            return (answer, answer.findings)
        }
    }
}

extension RestoreFacts {
    fileprivate var findings: [String] {
        var findings: [String] = []
        if revision != snapshot.revision {
            findings.append("restores to revision \(revision), the manifest says \(snapshot.revision)")
        }
        if !snapshot.restoredKeys.contains(keys) {
            findings.append("restores to \(keys) keys, the manifest says \(snapshot.liveKeys)")
        }
        if keys > 0 && sampleKey == nil { findings.append("restores, but a key cannot be read") }
        return findings
    }
}

import BackupStore
import ClusterModel
import RunEngine

/// Whether an etcd restored from a backup accepts writes, given that a snapshot keeps its size and its alarms.
struct SpaceSinceBackup {
    let hasAlarms: Bool
    let fileBytes: Int64
    /// An estimate of the file after compaction and defragmentation.
    let leastBytes: Int64
    /// The smallest quota of the members.
    let quota: Int64
    /// The file in which an operator can raise the quota; nil if the quota is restored from the backup's own manifests.
    let quotaFile: String?

    /// etcd's largest request.
    ///
    /// With less room than this, the next write may raise NOSPACE.
    private static let margin: Int64 = 1536 << 10

    /// Converts the value of `--quota-backend-bytes`, where 0 means the default and a negative value means no limit.
    static func quota(_ flag: Int64?) -> Int64 {
        guard let flag, flag != 0 else { return Int64(EtcdSpace.defaultQuota) }
        return flag < 0 ? .max : flag
    }

    var needsDefragmenting: Bool { fileBytes + Self.margin >= quota / 10 * 9 }

    /// Refuses data that does not fit the quota, and returns the plan's lines about what has to be done.
    func review() throws(OperatorMessage) -> [String] {
        guard leastBytes + Self.margin < quota else {
            let enough = 2 * fileBytes + 2 * Self.margin
            throw .refusal(
                "the backup's database has \(byteCount(fileBytes)), and may not fit etcd's quota of \(byteCount(quota)) "
                    + "even after defragmentation: the restored cluster would refuse all writes",
                next: quotaFile.map {
                    "on every etcd host, set --quota-backend-bytes=\(enough) in \($0); then plan again"
                }
                    ?? "choose a smaller backup: rollbook backups list"
            )
        }
        return (hasAlarms ? ["  the backup has an alarm of etcd, which would block all writes"] : [])
            + (needsDefragmenting
                ? ["  its database has \(byteCount(fileBytes)), and etcd's quota is \(byteCount(quota))"] : [])
    }
}

extension ChangesSinceBackup {
    func space() async throws -> SpaceSinceBackup {
        let summary = try await snapshot()
        let fileBytes = backup.bestSnapshot?.file.plain.bytes ?? 0
        let (quota, file) = try await quotas().min { $0.bytes < $1.bytes } ?? (SpaceSinceBackup.quota(nil), nil)
        // The pages of a defragmented database are 50 to 90 % full. If the operator can raise the quota, assume the worst case.
        // Otherwise, refuse only a database that certainly does not fit.
        let defragmented = file == nil ? summary.liveBytes * 10 / 9 : summary.liveBytes * 2
        let leastBytes = min(fileBytes, backup.bestSnapshot?.facts.inUseBytes ?? .max, defragmented)
        return SpaceSinceBackup(
            hasAlarms: summary.hasAlarms,
            fileBytes: fileBytes,
            leastBytes: leastBytes,
            quota: quota,
            quotaFile: file
        )
    }

    /// The quotas that the members will have after the restore.
    private func quotas() async throws -> [(bytes: Int64, file: String?)] {
        let manifest = try await savedMaster()?.files.text(of: "\(facts.cluster.paths.kubernetes)/manifests/etcd.yaml")
        if controlPlane != .present, let manifest {
            let flag = try ComponentSettings(manifest: manifest, program: "etcd").flags["quota-backend-bytes"]?.last
            return [(SpaceSinceBackup.quota(flag.flatMap { Int64($0) }), nil)]
        }
        if controlPlane == .rebuilt, backup.placeOfEtcd(in: facts.cluster) == .units,
            let saved = try await savedMaster(),
            let unit = ArchivedUnit("etcd", in: saved.files)
        {
            let etcd = try RebuiltEtcdUnit(unit, in: saved.files, of: saved.apiServer.settings)
            return [(SpaceSinceBackup.quota(etcd.quotaBytes), nil)]
        }
        var found: [(bytes: Int64, file: String?)] = []
        for member in members {
            let look = await facts.look(at: EtcdInstallation(paths: facts.cluster.paths), on: member.name)
            if case .seen(let etcd) = look { found.append((SpaceSinceBackup.quota(etcd.quotaBytes), etcd.source)) }
        }
        return found
    }
}

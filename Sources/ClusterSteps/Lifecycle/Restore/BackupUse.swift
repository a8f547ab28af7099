package import BackupStore
package import ClusterModel

/// What a runbook takes from a backup, which decides the backup that `latest` stands for.
///
/// The backup that a repair of etcd makes first is good, but it has only a snapshot.
package enum BackupUse: Sendable {
    case snapshot
    /// An API server reads the snapshot, with the flags and keys of a master in the backup.
    case objects
    case rebuild

    /// By the kinds of a runbook's steps.
    package init(ofKinds kinds: Set<String>) {
        self = kinds.contains(OpenRebuild.kind) ? .rebuild : kinds.contains(RestoreObjects.kind) ? .objects : .snapshot
    }

    /// Whether an older backup is taken in place of this one.
    ///
    /// Any other obstacle is likely to be in the older backups too, or to be a change of the cluster that they would take back.
    package func passesOver(_ backup: Manifest, in cluster: Cluster) -> Bool {
        self != .snapshot && backup.masterArchives(in: cluster).isEmpty
    }

    /// The plan's line about a newer backup that was passed over; none if there is no such backup.
    func linesAboutNewer(than chosen: Manifest, _ outlook: any RestoreOutlook, in cluster: Cluster) throws -> [String] {
        guard let newest = try outlook.newestGood(), newest.id > chosen.id, passesOver(newest, in: cluster) else {
            return []
        }
        return ["  backup \(newest.id) is newer, but has no files of the masters; only etcd-restore can use it"]
    }
}

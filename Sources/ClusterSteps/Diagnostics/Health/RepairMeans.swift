package import BackupStore
import ClusterModel

/// What the admin machine has for a repair, so that health can print a whole command.
package struct RepairMeans: Sendable {
    /// Newest first; nil where this user cannot read the backups.
    package var sets: [BackupSummary]?
    /// Those of `candidates` from which the masters can be rebuilt.
    package var rebuildable: Set<BackupID> = []
    /// The uid of kube-system in the newest good backup.
    package var clusterUID: String?
    /// How many members etcd had at the newest good backup.
    package var memberCount = 0
    /// The options that led health to its inventory and its state folder, which the repair needs too.
    package var options: [String] = []

    package init() {}

    var newestGood: BackupSummary? { sets?.first(where: \.isGood) }

    /// The newest good backup, and the usable ones after it, such as a saved member.
    package var candidates: [BackupSummary] {
        let usable = (sets ?? []).filter { $0.level >= 2 && $0.unreadable == nil && $0.revision != nil }
        return Array(usable.prefix(usable.firstIndex(where: \.isGood).map { $0 + 1 } ?? usable.count))
    }

    /// The backup that loses least.
    var best: BackupSummary? { Self.latest(of: candidates) }
    var bestForRebuild: BackupSummary? { Self.latest(of: candidates.filter { rebuildable.contains($0.id) }) }

    /// Of equal ones, `max` keeps the first, which is the newest.
    private static func latest(of sets: [BackupSummary]) -> BackupSummary? {
        sets.max { $0.revision ?? 0 < $1.revision ?? 0 }
    }

    func command(_ runbook: String, _ flags: [String] = []) -> String {
        (["rollbook", "run", runbook] + flags + options).map(\.asShellWord).joined(separator: " ")
    }

    /// The flags that name a backup and confirm its restore.
    func flags(toRestore backup: BackupSummary?, on cluster: Cluster) -> [String] {
        let key =
            backup?.encrypted == true ? ["--identity", cluster.backup.verification?.identity ?? "AGE_KEY_FILE"] : []
        return ["--backup", backup?.id.text ?? "latest", "--confirm", cluster.id.text] + key
    }
}

package import BackupStore
package import ClusterModel

/// What the admin machine has for a repair, so that health can print a whole command.
package struct RepairMeans: Sendable {
    /// Newest first; nil where this user cannot read the backups.
    package var sets: [BackupSummary]?
    /// The backups from which the masters can be rebuilt, down to the newest good one of them.
    package var rebuildable: Set<BackupID> = []
    /// The uid of kube-system in the newest good backup.
    package var clusterUID: String?
    /// How many members etcd had at the newest good backup.
    package var memberCount = 0
    /// The options that led health to its inventory and its state folder, which the repair needs too.
    package var options: [String] = []
    /// What the runbook of that name needs of a cluster.
    package var needs: @Sendable (String) -> [ClusterNeed] = { _ in [] }

    package init() {}

    var newestGood: BackupSummary? { sets?.first(where: \.isGood) }

    /// The backups that can be restored, also those that are not complete.
    package var usable: [BackupSummary] {
        (sets ?? []).filter { $0.level >= 2 && $0.unreadable == nil && $0.revision != nil }
    }

    /// The newest good backup, and the usable ones after it, such as a saved member.
    package var candidates: [BackupSummary] {
        Array(usable.prefix(usable.firstIndex(where: \.isGood).map { $0 + 1 } ?? usable.count))
    }

    /// The backup that loses least.
    var best: BackupSummary? { Self.latest(of: candidates) }
    var bestForRebuild: BackupSummary? { Self.latest(of: usable.filter { rebuildable.contains($0.id) }) }

    /// Of equal ones, `max` keeps the first, which is the newest.
    private static func latest(of sets: [BackupSummary]) -> BackupSummary? {
        sets.max { $0.revision ?? 0 < $1.revision ?? 0 }
    }

    func command(_ runbook: String, _ flags: [String] = []) -> Repair.Command {
        let words = ["rollbook", "run", runbook] + flags + options
        return Repair.Command(runbook: runbook, text: words.map(\.asShellWord).joined(separator: " "))
    }

    /// The flags that name a backup and confirm its restore.
    func flags(toRestore backup: BackupSummary?, on cluster: Cluster) -> [String] {
        let key =
            backup?.encrypted == true ? ["--identity", cluster.backup.verification?.identity ?? "AGE_KEY_FILE"] : []
        return ["--backup", backup?.id.text ?? "latest", "--confirm", cluster.id.text] + key
    }
}

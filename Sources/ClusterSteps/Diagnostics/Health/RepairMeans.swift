package import BackupStore
import ClusterModel

/// What the admin machine has for a repair, so that health can print a whole command.
package struct RepairMeans: Sendable {
    /// Newest first; nil where this user cannot read the backups.
    package var sets: [BackupSummary]?
    /// The uid of kube-system in the newest good backup.
    package var clusterUID: String?
    /// The options that led health to its inventory and its state folder, which the repair needs too.
    package var options: [String] = []

    package init() {}

    var newestGood: BackupSummary? { sets?.first(where: \.isGood) }

    /// The backup that loses least.
    ///
    /// A set after the newest good one, such as a saved member, counts if it has later writes.
    var best: BackupSummary? {
        let usable = (sets ?? []).filter { $0.level >= 2 && $0.unreadable == nil && $0.revision != nil }
        let end = usable.firstIndex(where: \.isGood).map { $0 + 1 } ?? usable.count
        // Of equal ones, `max` keeps the first, which is the newest.
        return usable.prefix(end).max { $0.revision ?? 0 < $1.revision ?? 0 }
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

import BackupStore
import ClusterModel

/// The optional programs that an inventory will need, and that this machine lacks.
struct LocalProgramCheck {
    let warnings: [String]

    /// Every cluster needs bubblewrap and curl on the day of a restore, so their absence is said long before.
    init(for cluster: Cluster, in tools: ToolPath) {
        var needed: [OptionalProgram] = [.bubblewrap, .curl, .zstd]
        if cluster.backup.encryption != .none { needed.append(.age) }
        if cluster.backup.copies.contains(where: { $0.ssh == nil }) { needed.append(.rclone) }
        warnings = needed.filter { !tools.has($0) }.map { "\($0.absence). Next: \(tools.installCommand($0.rawValue))" }
    }

    func warn() {
        for warning in warnings { Terminal.error("rollbook: warning: \(warning)") }
    }
}

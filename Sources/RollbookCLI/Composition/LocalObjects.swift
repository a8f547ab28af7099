import BackupStore
import ClusterModel
import ClusterSteps

/// The objects in the controller's backups.
///
/// A backup never changes, and opening one starts an API server, so a plan and its run share one reading. It stays in memory.
actor LocalObjects: BackupObjects {
    private let backups: LocalBackups
    private let tools: ToolPath
    private var known: [BackupID: [ObjectSelection: [ClusterObject]]] = [:]

    init(backups: LocalBackups, tools: ToolPath) {
        self.backups = backups
        self.tools = tools
    }

    func objects(_ selection: ObjectSelection, in id: BackupID, identity: String?) async throws -> [ClusterObject] {
        if let objects = known[id]?[selection] { return objects }
        guard let store = try backups.existing() else { throw BackupError.notFound(id.text) }
        let access = SnapshotAccess(identity: identity, tools: tools, deadline: .minutes(30), time: backups.time)
        let objects = try await selection.read(from: id, in: store, access)
        known[id, default: [:]][selection] = objects
        return objects
    }
}

import BackupStore
import ClusterModel
import ClusterSteps
import EtcdSnapshot

/// The objects and files in the backups on the admin machine.
///
/// A backup never changes, and opening one starts an API server, so a plan and its run share what was read, in memory only.
actor LocalContents: BackupContents {
    private let backups: LocalBackups
    private let tools: ToolPath
    private var known: [BackupID: [ObjectSelection: [ClusterObject]]] = [:]
    private var archives: [StoredFile: [String: [UInt8]]] = [:]
    /// By backup, then by the folder of Kubernetes' keys.
    private var snapshots: [BackupID: [String: SnapshotSummary]] = [:]

    init(backups: LocalBackups, tools: ToolPath) {
        self.backups = backups
        self.tools = tools
    }

    func objects(_ selection: ObjectSelection, in id: BackupID, identity: String?) async throws -> [ClusterObject] {
        if let objects = known[id]?[selection] { return objects }
        let objects = try await selection.read(from: id, in: store(for: id), access(identity))
        known[id, default: [:]][selection] = objects
        return objects
    }

    func files(of archive: StoredArchive, in id: BackupID, identity: String?) async throws -> [String: [UInt8]] {
        if let files = archives[archive.file] { return files }
        let files = try await store(for: id).files(in: archive.file.name, of: id, access(identity)) { _ in true }
        archives[archive.file] = files
        return files
    }

    func snapshot(of id: BackupID, below root: String, identity: String?) async throws -> SnapshotSummary {
        if let summary = snapshots[id]?[root] { return summary }
        let store = try store(for: id)
        // A restore follows.
        store.keepUnpacked(id)
        let opened = try await store.openSnapshot(of: id, access(identity))
        do throws(SnapshotProblem) {
            let report = try backups.verified.report(of: opened.file, registryPrefix: root)
            let summary = try SnapshotSummary(of: opened.file, verifiedAs: report, below: root)
            snapshots[id, default: [:]][root] = summary
            return summary
        } catch {
            throw OperatorMessage(
                .integrity,
                at: id.text,
                "its snapshot cannot be read: \(error)",
                next: "rollbook backups verify \(id)"
            )
        }
    }

    private func store(for id: BackupID) throws -> BackupStore {
        guard let store = try backups.existing() else { throw BackupError.notFound(id.text) }
        return store
    }

    private func access(_ identity: String?) -> SnapshotAccess {
        SnapshotAccess(identity: identity, tools: tools, deadline: .minutes(30), time: backups.time)
    }
}

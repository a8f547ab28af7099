import ArgumentParser
import BackupStore
import ClusterModel
import ClusterSteps
import Journal
import Manifests
import RunEngine
import SystemPackage

/// What every `backups` command needs: the inventory's policy and the store of its cluster.
struct Backups {
    let surroundings: Surroundings
    let cluster: Cluster
    let notify: NotifyPolicy
    private let local: LocalBackups
    private let state: String
    private let isQuiet: Bool

    init(_ options: ClusterOptions) throws {
        surroundings = try Surroundings.current()
        let path = try InventoryFinder(surroundings).find(options.inventory)
        let inventory = try ClusterContext.loadInventory(path, surroundings)
        cluster = inventory.cluster
        notify = inventory.notify
        isQuiet = options.state.quiet
        state = surroundings.stateDirectory(options.state.stateDir)
        local = LocalBackups(state: state, cluster: cluster, time: surroundings.time)
    }

    var existing: BackupStore? {
        get throws { try local.existing() }
    }

    /// The places that had each backup when they were last checked, in the order of the inventory.
    func copies() throws -> [BackupID: [String]] {
        var places: [BackupID: [String]] = [:]
        for copy in cluster.backup.copies {
            for id in try existing?.copies(at: copy.name)?.sets ?? [] { places[id, default: []].append(copy.name.text) }
        }
        return places
    }

    /// Takes the cluster's lock, so that no run makes or removes a backup meanwhile.
    func lock(for command: String) async throws -> ClusterLock {
        let lock = ClusterLock(
            of: cluster.id,
            in: try StateDirectory.prepare(at: FilePath(state)),
            for: .init(name: command),
            timeout: cluster.backup.lockTimeout,
            time: surroundings.time,
            announce: { [isQuiet] in if !isQuiet { Terminal.error($0.escapedOnOneLine) } }
        )
        try await lock.take()
        return lock
    }

    func inUse() throws -> Set<BackupID> { try local.inUse() }

    /// The store, or the message that there is none.
    func store() throws -> BackupStore {
        guard let store = try existing else {
            throw OperatorMessage(
                .refused,
                at: cluster.id.text,
                "there is no backup of this cluster in \(local.root)",
                next: "rollbook run nightly-backup"
            )
        }
        return store
    }

    func identify(_ text: String?, in store: BackupStore) throws -> BackupID {
        guard let text else {
            guard let newest = try store.catalogue().sets.first else {
                throw OperatorMessage(.refused, at: cluster.id.text, "there is no published backup")
            }
            return newest.id
        }
        guard let id = BackupID(text) else {
            throw OperatorMessage(.usage, at: text, "is not a valid backup id", next: "rollbook backups list")
        }
        return id
    }
}

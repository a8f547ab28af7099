import BackupStore
import ClusterModel
import ClusterSteps
import Manifests
import RunEngine

/// A cluster's health, with what the backups on this admin machine add to it.
struct HealthReading: Sendable {
    let health: ClusterHealth
    /// Nil when no backup can be read here.
    let history: KeptDatabases?
    let moment: UTCMoment

    /// Looks at the cluster, and leaves the connections open.
    ///
    /// `inventory` and `state` are the options as they were typed; a repair that health prints gets them too.
    init(_ context: ClusterContext, inventory: String?, state: String?) async {
        let time = context.surroundings.time
        let backups = LocalBackups(
            state: context.surroundings.stateDirectory(state),
            cluster: context.cluster,
            time: time
        )
        history = KeptDatabases(backups)
        let age = backups.age
        let cache = FactCache(cluster: context.cluster, connections: context.connections, parallel: context.parallel)
        var means = backups.repairMeans
        means.options = (inventory.map { ["--inventory", $0] } ?? []) + (state.map { ["--state-dir", $0] } ?? [])
        means.needs = { RunbookNeeds.of($0, in: RunbookSource(context.surroundings, registry: .shipped)) }
        health = await ClusterHealth.read(
            context.cluster,
            cache,
            backup: age,
            means: means,
            silences: context.inventory.silences
        )
        moment = time.now
    }

    func view(isVerbose: Bool) -> HealthView {
        HealthView(health: health, history: history, moment: moment, isVerbose: isVerbose)
    }

    /// Why hosts could not be read, in the cases that the health report does not explain.
    var failures: [OperatorMessage] {
        health.observations.compactMap(\.failure).filter { $0.code == .security || health.verdict == .unknown }
    }
}

extension LocalBackups {
    var repairMeans: RepairMeans {
        var means = RepairMeans()
        do {
            let store = try existing()
            means.sets = try store?.catalogue().sets ?? []
            let newestGood = means.usable.first(where: \.isGood)
            for set in means.usable {
                guard let manifest = try store?.manifest(of: set.id).manifest else { continue }
                if set.id == newestGood?.id {
                    means.clusterUID = manifest.identity.kubeSystemUID
                    means.memberCount = manifest.etcd.members.count
                }
                if manifest.rebuildObstacle(in: cluster) == nil { means.rebuildable.insert(set.id) }
                if set.isGood, !BackupUse.rebuild.passesOver(manifest, in: cluster) { break }
            }
        } catch {
            // The repair then names the backup as `latest`.
            means.sets = nil
        }
        return means
    }

    /// Nil if the backups cannot be read, for example by a user who does not own them.
    var age: BackupAge? {
        do {
            let store = try existing()
            let catalogue = try store?.catalogue()
            let newest = catalogue?.newestGood
            var age = BackupAge(taken: newest?.id.moment, now: time.now, limit: cluster.backup.maxAge)
            age.hasBackups = catalogue?.sets.isEmpty == false
            age.cannotRestore = newest?.cannotRestore
            // An overdue backup does not make up for what the newest one lacks.
            var recent = catalogue
            recent?.sets.removeAll { $0.id != newest?.id && $0.age(at: time.now) > cluster.backup.maxAge }
            age.cannotRebuild = try latest(for: .rebuild, among: recent)?.rebuildObstacle(in: cluster)
            return age
        } catch {
            return nil
        }
    }
}

extension RestoreObstacle {
    var json: JSONValue { .object(["why": .string(why), "next": next.map(JSONValue.string) ?? .null]) }
}

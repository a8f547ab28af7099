import BackupStore
import ClusterModel
import RunEngine

/// The objects that an operator has selected from a backup, which both steps of `objects-restore` read.
struct ObjectsInBackup {
    let manifest: Manifest
    let all: [ClusterObject]
    let api: KubernetesAPI

    init(_ backup: String, namespace: String, objects: [String], identity: String, _ facts: any FactReader) async throws
    {
        let selection = try ObjectSelection(namespace: namespace, objects: objects)
        manifest = try facts.view((any RestoreOutlook).self).backup(backup).manifest
        if identity.isEmpty, manifest.files.contains(where: { $0.encryption == .age }) {
            throw OperatorMessage(
                .refused,
                at: backup,
                "it is encrypted",
                next: "--identity /path/of/the/age/identity"
            )
        }
        api = try await KubernetesAPI.chosen(UnboundFacts(facts))
        do {
            all = try await facts.view((any BackupContents).self)
                .objects(selection, in: manifest.id, identity: identity.isEmpty ? nil : identity)
        } catch let error as BackupError {
            throw error.message
        }
    }

    func plan(overwrites: Bool, _ facts: any FactReader) async throws -> ObjectPlan {
        let fact = PlannedObjects(
            saved: all,
            overwrites: overwrites,
            live: LiveObjects(for: ObjectGraph(all), through: api)
        )
        return try ObjectPlan(all, live: try await facts.read(fact, on: api.master.name), overwrites: overwrites)
    }
}

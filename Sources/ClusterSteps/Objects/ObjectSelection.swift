package import BackupStore
import ClusterModel

/// Which objects of a backup an operator wants back: a namespace, or some by name.
package struct ObjectSelection: Sendable, Hashable {
    struct Name: Sendable, Hashable {
        /// As kubectl takes it: `deploy`, `secret`, `widgets.example.com`.
        let type: String
        let name: String
    }

    let namespace: String?
    /// None for all of the namespace.
    let names: [Name]

    init(namespace: String, objects: [String]) throws(OperatorMessage) {
        guard !namespace.isEmpty || !objects.isEmpty else {
            throw OperatorMessage(
                .usage,
                "it is not said what to restore",
                next: "--set namespace=NAME, and for single objects --set objects=deploy/web"
            )
        }
        guard namespace.isEmpty || namespace.wholeMatch(of: /[a-z0-9]([a-z0-9-]*[a-z0-9])?/) != nil else {
            throw OperatorMessage(.usage, at: "namespace=\(namespace)", "is not the name of one namespace")
        }
        self.namespace = namespace.isEmpty ? nil : namespace
        names = try objects.map { text throws(OperatorMessage) in
            guard let parts = text.wholeMatch(of: /([^\/\s]+)\/([^\/]+)/) else {
                throw OperatorMessage(
                    .usage,
                    at: "objects=\(text)",
                    "is not TYPE/NAME",
                    next: "write it as for kubectl: deploy/web,secret/db"
                )
            }
            return Name(type: String(parts.1), name: String(parts.2))
        }
    }

    /// The selected objects of a backup, and what they cannot exist without: their namespace, CRDs and volumes.
    package func read(
        from id: BackupID,
        in store: BackupStore,
        _ access: SnapshotAccess
    ) async throws -> [ClusterObject] {
        try await OfflineAPIServer.open(id, in: store, access, withSecrets: true) { server in
            let reader = Reader(server: server, resources: try await ServedResources(of: server).resources, id: id)
            var needed: [ClusterObject] = []
            if let namespace {
                needed.append(try await reader.required(Name(type: "namespaces", name: namespace), in: nil))
            }
            let chosen =
                names.isEmpty ? try await reader.all(in: namespace) : try await reader.named(names, in: namespace)
            needed += try await reader.needs(of: chosen)
            for index in needed.indices { needed[index].isNeededOnly = true }
            var seen: Set<String> = []
            return (chosen + needed).filter { seen.insert($0.path).inserted }
        }
    }

    private struct Reader {
        let server: OfflineAPIServer
        let resources: [ServedResource]
        let id: BackupID

        /// What happened is not restored, nor who leads.
        private static let passing = ["events", "events.events.k8s.io", "leases.coordination.k8s.io"]

        func all(in namespace: String?) async throws -> [ClusterObject] {
            var objects: [ClusterObject] = []
            for resource in resources
            where resource.isNamespaced && resource.canBeCreated && !Self.passing.contains(resource.fullName) {
                do {
                    objects += try await server.all(resource.path(in: namespace), as: ObjectValue.self).map {
                        ClusterObject($0, of: resource)
                    }
                } catch let problem as OperatorMessage {
                    throw unreadable(resource.fullName, problem.event)
                }
            }
            return objects
        }

        func named(_ names: [Name], in namespace: String?) async throws -> [ClusterObject] {
            var objects: [ClusterObject] = []
            for name in names {
                var object = try await required(name, in: namespace)
                object.isNamed = true
                objects.append(object)
            }
            return objects
        }

        func needs(of objects: [ClusterObject]) async throws -> [ClusterObject] {
            let definitions = Set(objects.filter(\.resource.isCustom).map(\.resource.fullName)).sorted()
                .map { Name(type: "customresourcedefinitions.apiextensions.k8s.io", name: $0) }
            let volumes = objects.filter { $0.isOf("persistentvolumeclaims") }
                .compactMap { $0.value["spec", "volumeName"]?.text }.map { Name(type: "persistentvolumes", name: $0) }
            var found: [ClusterObject] = []
            for name in definitions + volumes { found += try await object(name, in: nil).map { [$0] } ?? [] }
            return found
        }

        func required(_ name: Name, in namespace: String?) async throws -> ClusterObject {
            if let found = try await object(name, in: namespace) { return found }
            throw OperatorMessage(
                .usage,
                at: id.text,
                "it has no \(name.type)/\(name.name)" + (namespace.map { " in the namespace \($0)" } ?? ""),
                next:
                    "rollbook backups kubectl \(id) -- \(namespace.map { "-n \($0) " } ?? "")get \(name.type); an older backup may have it"
            )
        }

        /// Built-in resources come first, as for kubectl.
        private func object(_ name: Name, in namespace: String?) async throws -> ClusterObject? {
            guard let resource = resources.first(where: { $0.isCalled(name.type) }) else {
                throw OperatorMessage(
                    .usage,
                    at: id.text,
                    "it has no resource '\(name.type)'",
                    next: "rollbook backups kubectl \(id) -- api-resources"
                )
            }
            guard namespace != nil || !resource.isNamespaced else {
                throw OperatorMessage(
                    .usage,
                    at: "objects=\(name.type)/\(name.name)",
                    "it is in a namespace",
                    next: "add --set namespace=NAME"
                )
            }
            let collection = resource.path(in: resource.isNamespaced ? namespace : nil)
            let response = try await server.get(collection + "/" + ClusterObject.escaped(name.name))
            if response.status == 404 { return nil }
            do { return ClusterObject(try response.decoded(as: ObjectValue.self), of: resource) } catch let problem
                as OperatorMessage
            {
                throw unreadable("\(resource.fullName)/\(name.name)", problem.event)
            }
        }

        private func unreadable(_ what: String, _ why: String) -> OperatorMessage {
            OperatorMessage(
                .refused,
                at: id.text,
                "\(what) cannot be read from it: \(why)",
                next:
                    "name the objects that can be read with --set objects=…; rollbook backups verify \(id) --level 4 tells which cannot"
            )
        }
    }
}

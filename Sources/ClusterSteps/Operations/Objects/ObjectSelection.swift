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
    /// Empty to select the whole namespace.
    let names: [Name]

    init(namespace: String, objects: [String]) throws(OperatorMessage) {
        guard !namespace.isEmpty || !objects.isEmpty else {
            throw OperatorMessage(
                .usage,
                "nothing is selected to restore",
                next: "--namespace NAME, and for single objects --objects deploy/web"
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

    /// The selected objects of a backup, and what they need in order to work.
    package func read(
        from id: BackupID,
        in store: BackupStore,
        _ access: SnapshotAccess
    ) async throws -> [ClusterObject] {
        try await OfflineAPIServer.open(id, in: store, access, withSecrets: true) { server in
            let reader = Reader(server: server, resources: try await ServedResources(of: server).resources, id: id)
            var objects: [ClusterObject] = []
            var own: [ClusterObject] = []
            if let namespace { own = [try await reader.required(Name(type: "namespaces", name: namespace), in: nil)] }
            if names.isEmpty {
                objects = try await own + reader.all(in: namespace)
            } else {
                objects = try await reader.named(names, in: namespace)
                objects += try await reader.dependents(of: objects, in: namespace) + own.map(\.asNeededOnly)
            }
            var seen: Set<String> = []
            objects = try await reader.withNeeds(objects.filter { seen.insert($0.path).inserted })
            return try await objects + reader.volumes(sharedWith: objects)
        }
    }

    private struct Reader {
        let server: OfflineAPIServer
        let resources: [ServedResource]
        let id: BackupID

        /// Events and leases are not restored.
        private static let passing = ["events", "events.events.k8s.io", "leases.coordination.k8s.io"]

        func all(in namespace: String?) async throws -> [ClusterObject] {
            try await all(in: namespace) { $0.isNamespaced && $0.canBeCreated && !Self.passing.contains($0.fullName) }
        }

        private func all(in namespace: String?, of isWanted: (ServedResource) -> Bool) async throws -> [ClusterObject] {
            var objects: [ClusterObject] = []
            for resource in resources where isWanted(resource) {
                do {
                    objects += try await server.all(resource.path(in: namespace), as: JSONValue.self).map {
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

        /// What named custom resources and paused Deployments control: their data, and the workloads that show whether they work.
        func dependents(of named: [ClusterObject], in namespace: String?) async throws -> [ClusterObject] {
            let roots = named.filter {
                $0.namespace != nil && ($0.resource.isCustom || $0.value["spec", "paused"] == .bool(true))
            }
            guard !roots.isEmpty else { return [] }
            let data = ["secrets", "configmaps", "persistentvolumeclaims"]
            var others = try await all(in: namespace) { data.contains($0.fullName) || $0.keepsPodsRunning }
            // A PVC may belong to its root through other custom resources. Resources that need a conversion webhook cannot be read.
            others += try await all(in: namespace) { $0.isCustom && $0.isNamespaced && !$0.hasConversionWebhook }
            let graph = ObjectGraph(roots + others)
            return others.filter {
                $0.controller != nil && graph.root(of: $0).isNamed && graph.reasonToLeaveOut($0) != .withItsOwner
            }
            .map { data.contains($0.resource.fullName) ? $0.asNeededOnly : $0 }
        }

        /// Adds what the objects need, and what that needs, as far as the backup has it.
        func withNeeds(_ chosen: [ClusterObject]) async throws -> [ClusterObject] {
            let bindings = try await all(in: nil) { $0.fullName == "clusterrolebindings.rbac.authorization.k8s.io" }
            var objects = chosen
            var asked = Set(chosen.map { Name(type: $0.resource.fullName, name: $0.name) })
            var waiting = ObjectGraph(chosen).runnable[...]
            while let user = waiting.popFirst() {
                let needed =
                    user.needs.map(\.object).filter { !$0.isMadeByKubernetes }
                    + bindings.filter { $0.boundAccounts.contains(user.path) }
                var names = needed.map { Name(type: $0.resource.fullName, name: $0.name) }
                if user.resource.isCustom {
                    names.append(
                        Name(type: "customresourcedefinitions.apiextensions.k8s.io", name: user.resource.fullName)
                    )
                }
                if user.isOf("persistentvolumeclaims"), let volume = user.value["spec", "volumeName"]?.stringValue {
                    names.append(Name(type: "persistentvolumes", name: volume))
                }
                for name in names where asked.insert(name).inserted {
                    guard let found = try await need(name, in: user.namespace) else { continue }
                    objects.append(found)
                    waiting.append(found)
                }
            }
            return objects
        }

        /// The other PVs that had the same storage, such as one NFS export for several namespaces.
        func volumes(sharedWith objects: [ClusterObject]) async throws -> [ClusterObject] {
            let own = objects.filter { $0.isOf("persistentvolumes") }
            let storages = own.compactMap(VolumeStorage.init)
            guard !storages.isEmpty else { return [] }
            return try await all(in: nil) { $0.fullName == "persistentvolumes" }.filter { volume in
                guard let storage = VolumeStorage(of: volume), !own.contains(where: { $0.name == volume.name }) else {
                    return false
                }
                return storages.contains(where: storage.isSame)
            }.map { volume in
                // Its PVC is not selected, so the plan must not repair it.
                var volume = volume.asNeededOnly
                volume.value["spec", "claimRef"] = nil
                return volume
            }
        }

        /// A Secret that a KMS encrypts cannot be read, and the cluster may well have it: it counts as not in the backup.
        private func need(_ name: Name, in namespace: String?) async throws -> ClusterObject? {
            do { return try await object(name, in: namespace)?.asNeededOnly } catch is OperatorMessage
                where name.type == "secrets"
            {
                return nil
            }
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
                    "the backup has no resource '\(name.type)'",
                    next: "rollbook backups kubectl \(id) -- api-resources"
                )
            }
            guard namespace != nil || !resource.isNamespaced else {
                throw OperatorMessage(
                    .usage,
                    at: "objects=\(name.type)/\(name.name)",
                    "it is in a namespace",
                    next: "add --namespace NAME"
                )
            }
            let collection = resource.path(in: resource.isNamespaced ? namespace : nil)
            let response = try await server.get(collection + "/" + ClusterObject.escaped(name.name))
            if response.status == 404 { return nil }
            do { return ClusterObject(try response.decoded(as: JSONValue.self), of: resource) } catch let problem
                as OperatorMessage
            {
                throw unreadable("\(resource.fullName)/\(name.name)", problem.event)
            }
        }

        private func unreadable(_ what: String, _ why: String) -> OperatorMessage {
            OperatorMessage(
                .refused,
                at: id.text,
                "\(what) cannot be read from the backup: \(why)",
                next:
                    "name the objects that can be read with --objects …; rollbook backups verify \(id) --level 4 reports which cannot"
            )
        }
    }
}

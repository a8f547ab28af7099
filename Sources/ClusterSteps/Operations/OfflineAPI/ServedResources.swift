import ClusterModel

/// A resource that an API server on a backup can be asked to list, in one of its versions.
package struct ServedResource: Sendable, Hashable {
    /// Empty for the core group.
    package let group: String
    let version: String
    package let name: String
    package var isNamespaced = true
    var kind = ""
    /// Its singular and short names.
    var aliases: [String] = []
    var isCustom = false
    /// False for what an API server only reports.
    var canBeCreated = true
    /// Objects that are stored in another version need a webhook to be read.
    var hasConversionWebhook = false
    /// False for a custom resource whose `status` is an ordinary field, which is written with the object.
    var hasStatusSubresource = true

    /// As in `secrets` and `deployments.apps`.
    package var fullName: String { group.isEmpty ? name : "\(name).\(group)" }
    /// The fully qualified name, so that kubectl cannot choose another version or group.
    package var kubectlName: String { "\(name).\(version).\(group)" }

    var apiVersion: String { group.isEmpty ? version : "\(group)/\(version)" }

    /// Whether kubectl would take a word such as `deploy`, `Deployment` or `deployments.apps` for it.
    func isCalled(_ word: String) -> Bool {
        let names = ([name, kind] + aliases).map { $0.lowercased() }
        return (names + names.map { "\($0).\(group)" }).contains(word.lowercased())
    }

    func path(in namespace: String? = nil) -> String {
        (group.isEmpty ? "/api/\(version)" : "/apis/\(group)/\(version)")
            + (namespace.map { "/namespaces/\($0)" } ?? "") + "/\(name)"
    }
}

/// All that an API server on a backup serves.
package struct ServedResources: Sendable {
    package private(set) var resources: [ServedResource] = []
    /// The APIs of other servers, such as `v1beta1.metrics.k8s.io`.
    ///
    /// They keep their objects elsewhere.
    private(set) var aggregated: [String] = []

    /// From the stored APIServices and CRDs, since discovery learns of those only some time after the start.
    package init(of server: OfflineAPIServer) async throws {
        let services = try await server.all("/apis/apiregistration.k8s.io/v1/apiservices", as: APIService.self)
        let definitions = try await server.all(
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
            as: Definition.self
        )
        aggregated = services.filter { $0.spec.service != nil }.map(\.metadata.name)
        let custom = definitions.compactMap(\.resource)
        let customGroups = Set(definitions.map(\.spec.group))

        var versions = [(group: "", version: "v1")]
        for group in try await server.get("/apis").decoded(as: GroupList.self).groups {
            // Groups below k8s.io can have built-in resources and CRDs both.
            guard !customGroups.contains(group.name) || group.name.hasSuffix(".k8s.io") else { continue }
            versions += group.versions.map { (group.name, $0.version) }
        }
        var known = Set(definitions.map(\.metadata.name) + ["componentstatuses"])
        for (group, version) in versions where !aggregated.contains("\(version).\(group)") {
            let response = try await server.get(group.isEmpty ? "/api/v1" : "/apis/\(group)/\(version)")
            // The backup has an APIService for a version that this server does not have.
            guard response.status != 404 else { continue }
            for offered in try response.decoded(as: ResourceList.self).resources
            where offered.verbs?.contains("list") == true {
                let resource = ServedResource(
                    group: group,
                    version: version,
                    name: offered.name,
                    isNamespaced: offered.namespaced,
                    kind: offered.kind,
                    aliases: offered.shortNames ?? [],
                    canBeCreated: offered.verbs?.contains("create") == true
                )
                if !offered.name.contains("/"), known.insert(resource.fullName).inserted { resources.append(resource) }
            }
        }
        resources += custom
    }
}

extension OfflineAPIServer {
    private struct Page<Item: Decodable>: Decodable {
        struct Metadata: Decodable { let `continue`: String? }
        let metadata: Metadata
        let items: [Item]?
    }

    private struct Versioned: Decodable {
        struct Metadata: Decodable { let resourceVersion: String? }
        let metadata: Metadata
    }

    /// The server decrypts and decodes each object whole, and sends only its metadata.
    private static let metadataOnly = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1"

    /// For each object of a resource, the revision of etcd at which it was written.
    func revisions(of resource: ServedResource) async throws -> [Int64] {
        try await all(resource.path(), as: Versioned.self, accepting: Self.metadataOnly)
            .compactMap { Int64($0.metadata.resourceVersion ?? "") }
    }

    package func hasObjects(of resource: ServedResource, in namespace: String?) async throws -> Bool {
        let response = try await get(resource.path(in: namespace) + "?limit=1", accepting: Self.metadataOnly)
        return try response.decoded(as: Page<Versioned>.self).items?.isEmpty == false
    }

    func all<Item: Decodable>(
        _ path: String,
        as type: Item.Type,
        accepting format: String = "application/json"
    ) async throws -> [Item] {
        var items: [Item] = []
        var next = ""
        repeat {
            let page = try await get("\(path)?limit=500&continue=\(next)", accepting: format).decoded(
                as: Page<Item>.self
            )
            items += page.items ?? []
            next = page.metadata.continue ?? ""
        } while !next.isEmpty
        return items
    }
}

private struct ObjectName: Decodable { let name: String }

private struct APIService: Decodable {
    struct Spec: Decodable { let service: ObjectName? }
    let metadata: ObjectName
    let spec: Spec
}

private struct GroupList: Decodable {
    struct Version: Decodable { let version: String }
    struct Group: Decodable {
        let name: String
        /// The preferred one first.
        let versions: [Version]
    }
    let groups: [Group]
}

private struct ResourceList: Decodable {
    struct Offered: Decodable {
        let name: String
        let namespaced: Bool
        let verbs: [String]?
        let kind: String
        let shortNames: [String]?
    }
    let resources: [Offered]
}

/// A CustomResourceDefinition.
private struct Definition: Decodable {
    struct Names: Decodable {
        let plural: String
        let kind: String
        let singular: String?
        let shortNames: [String]?
    }
    struct Conversion: Decodable { let strategy: String }
    struct Version: Decodable {
        let name: String
        let served: Bool
        let storage: Bool
        let subresources: JSONValue?
    }
    struct Spec: Decodable {
        let group: String
        let names: Names
        let scope: String
        let versions: [Version]
        let conversion: Conversion?
    }
    struct Condition: Decodable {
        let type: String
        let status: String
    }
    struct Status: Decodable { let conditions: [Condition]? }
    let metadata: ObjectName
    let spec: Spec
    let status: Status?

    /// In the version that is stored, which needs no conversion; nil if none is served.
    var resource: ServedResource? {
        let isEstablished = status?.conditions?.contains { $0.type == "Established" && $0.status == "True" } == true
        let served = spec.versions.filter(\.served)
        guard isEstablished, let version = served.first(where: \.storage) ?? served.first else { return nil }
        return ServedResource(
            group: spec.group,
            version: version.name,
            name: spec.names.plural,
            isNamespaced: spec.scope == "Namespaced",
            kind: spec.names.kind,
            aliases: (spec.names.shortNames ?? []) + [spec.names.singular].compactMap(\.self),
            isCustom: true,
            hasConversionWebhook: spec.conversion?.strategy == "Webhook",
            hasStatusSubresource: version.subresources?["status"] != nil
        )
    }
}

import BackupStore
import ClusterModel

/// The ABAC policy of an API server on a backup: its user may read everything, or everything but Secrets.
enum ReaderPolicy {
    static let user = "backup-reader"

    /// ABAC cannot exclude, so the rest of the core group is named.
    ///
    /// That group gets no new resources.
    private static let coreResources = [
        "configmaps", "endpoints", "events", "limitranges", "namespaces", "nodes", "persistentvolumeclaims",
        "persistentvolumes", "pods", "podtemplates", "replicationcontrollers", "resourcequotas", "serviceaccounts",
        "services",
    ]

    /// The API groups of a backup, built-in and custom: each has an APIService called `VERSION.GROUP`, or soon will for its CRD.
    static func groups(in etcd: ScratchEtcd, below root: String) async throws -> Set<String> {
        var groups: Set<String> = []
        for folder in ["apiregistration.k8s.io/apiservices/", "apiextensions.k8s.io/customresourcedefinitions/"] {
            for key in try await etcd.keys(in: root + folder) {
                groups.insert(String(key.name.dropFirst((root + folder).count).drop { $0 != "." }.dropFirst()))
            }
        }
        return groups.union(["apiregistration.k8s.io"])
    }

    /// With `groups`, only those and the core group without its Secrets.
    static func text(limitedTo groups: Set<String>?) -> String {
        func rule(_ scope: [String: String], readsOnly: Bool = true) -> String {
            let spec = scope.mapValues(JSONValue.string).merging(["user": .string(user), "readonly": .bool(readsOnly)])
            { $1 }
            let policy: JSONValue = .object([
                "apiVersion": .string("abac.authorization.kubernetes.io/v1beta1"), "kind": .string("Policy"),
                "spec": .object(spec),
            ])
            return String(decoding: CanonicalJSON.bytes(of: policy), as: UTF8.self)
        }
        func rule(group: String, resource: String) -> String {
            rule(["apiGroup": group, "resource": resource, "namespace": "*"])
        }
        // k9s and `kubectl auth can-i` ask what they may do by creating a review, which is not stored.
        let always = [
            rule(["nonResourcePath": "*"]),
            rule(["apiGroup": "authorization.k8s.io", "resource": "selfsubjectaccessreviews"], readsOnly: false),
        ]
        guard let groups else { return (always + [rule(group: "*", resource: "*")]).asText }
        let named = groups.subtracting(["", "*"]).sorted().map { rule(group: $0, resource: "*") }
        return (always + named + coreResources.map { rule(group: "", resource: $0) }).asText
    }
}

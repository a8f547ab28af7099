import ClusterModel

/// One object of Kubernetes, of a backup or of the live cluster.
package struct ClusterObject: Sendable, Hashable {
    let resource: ServedResource
    var value: JSONValue
    /// The operator named this object, and not only its namespace.
    var isNamed = false
    /// The object is included only because others need it, like a CRD, a PV or a PriorityClass.
    ///
    /// Such an object is never overwritten.
    var isNeededOnly = false

    /// Items of a list have no type of their own.
    init(_ value: JSONValue, of resource: ServedResource) {
        self.resource = resource
        self.value = value
        self.value["apiVersion"] = .string(resource.apiVersion)
        self.value["kind"] = .string(resource.kind)
    }

    var name: String { value["metadata", "name"]?.stringValue ?? "" }
    var namespace: String? { resource.isNamespaced ? value["metadata", "namespace"]?.stringValue : nil }
    var owners: [JSONValue] { value["metadata", "ownerReferences"]?.items ?? [] }
    var controller: JSONValue? { owners.first { $0["controller"] == .bool(true) } }

    /// As in `deployments.apps/web`.
    var label: String { "\(resource.fullName)/\(name)" }
    var collection: String { resource.path(in: namespace) }
    var path: String { collection + "/" + Self.escaped(name) }

    var asNeededOnly: ClusterObject {
        var needed = self
        needed.isNeededOnly = true
        return needed
    }

    func isOf(_ fullName: String) -> Bool { resource.fullName == fullName }

    var isDefaultAccount: Bool { isOf("serviceaccounts") && name == "default" }

    /// Kubernetes puts it into every namespace, with the present CA.
    var isMadeByKubernetes: Bool { isOf("configmaps") && name == "kube-root-ca.crt" }

    var isStorage: Bool { isOf("persistentvolumeclaims") || isOf("persistentvolumes") }

    /// Some names, such as those of roles, may contain anything except `/` and `%`.
    static func escaped(_ name: String) -> String {
        name.utf8.map { byte in
            let character = Character(Unicode.Scalar(byte))
            let isPlain = character.isASCII && (character.isLetter || character.isNumber || "-._:".contains(character))
            return isPlain ? String(character) : (byte < 16 ? "%0" : "%") + String(byte, radix: 16, uppercase: true)
        }.joined()
    }
}

extension JSONValue {
    var isBeingDeleted: Bool { self["metadata", "deletionTimestamp"]?.stringValue != nil }

    var conditions: [JSONValue] { self["status", "conditions"]?.items ?? [] }

    /// Whether a condition of one of these types is true.
    func hasCondition(_ types: String...) -> Bool {
        conditions.contains { types.contains($0["type"]?.stringValue ?? "") && $0["status"]?.stringValue == "True" }
    }
}

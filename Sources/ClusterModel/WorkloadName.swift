/// The owner of pods: kind, namespace and name.
package struct WorkloadName: Codable, Sendable, Hashable, Comparable, CustomStringConvertible {
    package let kind: String
    package let namespace: String
    package let name: String

    package init(kind: String, namespace: String, name: String) {
        self.kind = kind
        self.namespace = namespace
        self.name = name
    }

    /// Reads `KIND/NAME`; nil for any other text.
    package init?(_ reference: String, in namespace: String) {
        let parts = reference.split(separator: "/", maxSplits: 1).map(String.init)
        guard parts.count == 2 else { return nil }
        self.init(kind: parts[0], namespace: namespace, name: parts[1])
    }

    package var id: String { "\(namespace)/\(name)" }
    package var description: String { "\(kind) \(id)" }

    package static func < (left: Self, right: Self) -> Bool {
        (left.namespace, left.name, left.kind) < (right.namespace, right.name, right.kind)
    }
}

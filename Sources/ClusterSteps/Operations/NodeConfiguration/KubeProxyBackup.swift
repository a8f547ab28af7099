import ClusterModel
import RunEngine

/// A ConfigMap with kube-proxy's configuration from before a change, kept until the change is verified or rolled back.
struct KubeProxyBackup {
    static let name = "rollbook-kube-proxy"

    let api: KubernetesAPI

    var before: ConfigMapText { ConfigMapText(api: api, map: Self.name, key: "before") }
    private var wanted: ConfigMapText { ConfigMapText(api: api, map: Self.name, key: "wanted") }

    /// When the unfinished change began, in RFC 3339; nil if there is none.
    func beginning(_ context: StepContext) async throws -> String? {
        let question = [
            "get", "configmap", Self.name, "--ignore-not-found", "-o", "jsonpath={.metadata.creationTimestamp}",
        ]
        return try await api.kubectl(["-n", "kube-system"] + question, in: context).words.first
    }

    /// Keeps the saved copy from an interrupted attempt, unless an upgrade or an operator has changed the configuration since.
    func keep(_ current: String, beforeWriting new: String, _ context: StepContext) async throws {
        let facts = context.freshFacts()
        if try await [before.read(facts), wanted.read(facts)].contains(current) {
            return try await wanted.update(in: context) { _ in new }
        }
        try await remove(context)
        let map: JSONValue = .object([
            "apiVersion": .string("v1"), "kind": .string("ConfigMap"),
            "metadata": .object(["name": .string(Self.name)]),
            "data": .object([before.key: .string(current), wanted.key: .string(new)]),
        ])
        try await api.kubectl(["-n", "kube-system", "create", "-f", "-"], input: map.inOneLine, in: context)
    }

    func remove(_ context: StepContext) async throws {
        try await api.kubectl(
            ["-n", "kube-system", "delete", "configmap", Self.name, "--ignore-not-found"],
            in: context
        )
    }
}

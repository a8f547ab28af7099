/// How the API server lays its objects out in etcd.
enum RegistryLayout {
    /// The API server's own records, which no API lists.
    static let internalFolders = ["ranges", "masterleases", "peerserverleases", "health"]

    /// The value of `--etcd-prefix` as a folder, with one `/` at each end.
    static func root(prefix: String) -> String { "/" + prefix.split(separator: "/").map { $0 + "/" }.joined() }

    /// Where the API server stores a resource such as `secrets`, `deployments.apps` or `widgets.example.com`.
    ///
    /// Built-in resources are stored under their name alone, and custom resources under their group. `k8s.io` has both.
    /// Source: `SpecialDefaultResourcePrefixes` in Kubernetes' pkg/kubeapiserver.
    static func folders(of resource: String) -> [String] {
        let special = [
            "replicationcontrollers": "controllers", "endpoints": "services/endpoints", "nodes": "minions",
            "services": "services/specs", "ingresses": "ingress",
        ]
        let name = String(resource.prefix { $0 != "." })
        let group = resource.dropFirst(name.count + 1)
        let builtIn = special[name] ?? name
        guard group.contains(".") else { return [builtIn] }
        return ["\(group)/\(name)"] + (group.hasSuffix(".k8s.io") ? [builtIn] : [])
    }
}

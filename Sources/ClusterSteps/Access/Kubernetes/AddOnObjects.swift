import ClusterModel
import RunEngine

/// The objects of kube-proxy and CoreDNS, as a master's kubeadm would write them and as the cluster has them.
struct AddOnObjects: ChangingFact {
    static let name = "kubeadm.add-on-objects"

    let command: RemoteCommand

    struct Value: Codable, Sendable, Hashable {
        /// What kubeadm would write without patches, by the name of the add-on.
        var plain: [String: [JSONValue]] = [:]
        /// The same with patches; empty without a folder of patches.
        var patched: [String: [JSONValue]] = [:]
        /// Those of the objects that exist.
        var live: [JSONValue] = []
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let rows = try KubernetesRows(answer)
        func byAddOn(_ what: String) throws -> [String: [JSONValue]] {
            try Dictionary(grouping: rows.about(what, columns: 2)) { $0[0] }.mapValues {
                try $0.map { try Self.decoded($0[1]) }
            }
        }
        return Value(
            plain: try byAddOn("plain"),
            patched: try byAddOn("patched"),
            live: try rows.about("live", columns: 1).map { try Self.decoded($0[0]) }
        )
    }

    static func decoded(_ json: String) throws(IncompleteAnswer) -> JSONValue {
        guard let value = try? JSONValue(json: json) else {
            throw IncompleteAnswer(section: "objects")
        }
        return value
    }
}

extension AddOnObjects {
    /// Asks with the ClusterConfiguration of kubeadm-config, for a cluster at `version`.
    init(
        _ api: KubernetesAPI,
        in cluster: Cluster,
        configuration: String,
        version: KubernetesVersion,
        patches: String?
    ) {
        var own = BlockYAML(configuration)
        own.set("kubernetesVersion", to: version.tag)
        // If kubeadm finds a ca.crt without its key, it requires files that only the first master has.
        own.set("certificatesDir", to: "/run/rollbook-no-certificates")
        // Without a controlPlaneEndpoint, kube-proxy gets this address, so it must not depend on the master that is asked.
        let address = BlockYAML.quoted((cluster.hosts(in: .master).first ?? api.master).clusterAddress)
        let node = [
            "apiVersion: \(own["apiVersion"] ?? "")", "kind: InitConfiguration",
            "localAPIEndpoint: { advertiseAddress: \(address), bindPort: \(cluster.apiPort) }",
            "nodeRegistration: { name: node, criSocket: \"unix:///run/none.sock\" }",
        ]
        func text(_ more: [String]) -> String { (node + more + ["---"]).asText + own.text }
        let folder = patches ?? cluster.paths.patches ?? ""
        let patched = folder.isEmpty ? "" : text(["patches: { directory: \(BlockYAML.quoted(folder)) }"])
        self.init(command: api.command(Script.addOnObjects, with: [text([]), patched]))
    }
}

extension ConfigMapText {
    /// The `plain` objects of the kubeadm from before an upgrade, as JSON; empty unless the add-ons wait for an upgrade.
    static func addOnsBeforeUpgrade(_ api: KubernetesAPI) -> Self {
        Self(api: api, map: "rollbook-add-ons", key: "before")
    }
}

import ClusterModel
import RunEngine

/// What decides which images a cluster runs.
///
/// Where tags are pinned, a registry need not have kubeadm's default ones.
struct KubeadmImages {
    /// Where one image differs from kubeadm's default; both parts are empty where it does not.
    struct Pin {
        var repository = ""
        var tag = ""

        /// As fields of a mapping in flow style.
        var fields: [String] {
            [("imageRepository", repository), ("imageTag", tag)].filter { !$1.isEmpty }.map {
                "\($0): \(BlockYAML.quoted($1))"
            }
        }
    }

    var version: KubernetesVersion
    let registry: String
    let etcd: Pin
    let dns: Pin

    /// The images of a new cluster; an empty tag means kubeadm's default.
    init(version: KubernetesVersion, registry: String, etcdTag: String, dnsTag: String) {
        self.version = version
        self.registry = registry
        etcd = Pin(tag: etcdTag)
        dns = Pin(tag: dnsTag)
    }

    /// The images of a running cluster, from its ClusterConfiguration; `registry` is used if that names none.
    init(_ known: BlockYAML, registry: String) throws {
        guard let version = known["kubernetesVersion"].flatMap({ KubernetesVersion($0) }) else {
            throw OperatorMessage.refusal("kubeadm-config has no version")
        }
        self.version = version
        self.registry = known["imageRepository"] ?? registry
        etcd = Pin(
            repository: known["etcd", "local", "imageRepository"] ?? "",
            tag: known["etcd", "local", "imageTag"] ?? ""
        )
        dns = Pin(repository: known["dns", "imageRepository"] ?? "", tag: known["dns", "imageTag"] ?? "")
    }

    /// A ClusterConfiguration with nothing else, for `kubeadm config images list`.
    var configuration: String {
        """
        \(version.kubeadmFormat)
        kind: ClusterConfiguration
        kubernetesVersion: \(version.tag)
        imageRepository: \(BlockYAML.quoted(registry))
        etcd: { local: { \(etcd.fields.listed) } }
        dns: { \(dns.fields.listed) }
        """
    }

    /// The section `etcd` of a ClusterConfiguration, for a member that kubeadm sets up.
    func localEtcd(in paths: ClusterPaths) -> [String] {
        ["etcd:", "  local:"] + (["dataDir: \(BlockYAML.quoted(paths.etcdData))"] + etcd.fields).map { "    " + $0 }
    }

    /// A ClusterConfiguration for the phases of `kubeadm init` that need no more of a cluster than a member of etcd.
    func forLocalEtcd(in cluster: Cluster) -> String {
        let lines = [
            version.kubeadmFormat, "kind: ClusterConfiguration", "kubernetesVersion: \(version.tag)",
            "imageRepository: \(BlockYAML.quoted(registry))", "certificatesDir: \(BlockYAML.quoted(cluster.paths.pki))",
            // kubeadm's default does not suit IPv6.
            "networking: { serviceSubnet: \"\(cluster.serviceRange)\" }",
        ]
        return (lines + localEtcd(in: cluster.paths)).asText
    }

    /// Refuses parameters that cannot be the tag of an image, before any host is asked.
    static func requireTags(in parameters: [String: JSONValue]) throws {
        for name in ["etcdImageTag", "corednsImageTag"] {
            guard let tag = parameters[name]?.stringValue, !tag.isEmpty else { continue }
            guard tag.wholeMatch(of: /[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}/) == nil else { continue }
            throw OperatorMessage(
                .usage,
                at: name,
                "'\(tag)' is not a valid image tag",
                next: "give only what follows the colon, such as 3.5.30-0"
            )
        }
    }
}

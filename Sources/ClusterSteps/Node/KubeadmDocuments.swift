import ClusterModel
import RunEngine

/// The configuration of `kubeadm init` and `kubeadm join` for one host: v1beta4 from 1.31 on, v1beta3 before.
struct KubeadmDocuments {
    /// In memory on the host, while kubeadm runs.
    static let folder = "/run/rollbook-kubeadm"

    let host: Host
    let cluster: Cluster
    let version: KubernetesVersion

    private var apiVersion: String { version.kubeadmFormat }
    private var localEndpoint: String {
        "localAPIEndpoint: { advertiseAddress: \"\(host.clusterAddress)\", bindPort: \(cluster.apiPort) }"
    }

    /// Without `node-ip`, a host with several interfaces reports the one of its default route.
    private var registration: String {
        let address =
            version.minor >= 31
            ? "[{ name: node-ip, value: \"\(host.clusterAddress)\" }]" : "{ node-ip: \"\(host.clusterAddress)\" }"
        return "nodeRegistration: { name: \"\(host.name)\", kubeletExtraArgs: \(address) }"
    }

    /// `kubelet` has further keys of the KubeletConfiguration.
    func initial(endpoint: String, images: KubeadmImages, cgroupDriver: String, kubelet: String) -> String {
        var own = BlockYAML(kubelet.lines.filter { $0 != "---" })
        own.set("apiVersion", to: "kubelet.config.k8s.io/v1beta1")
        own.set("kind", to: "KubeletConfiguration")
        own.set("cgroupDriver", to: cgroupDriver)
        let etcd = ["dataDir: \(BlockYAML.quoted(cluster.paths.etcdData))"] + images.etcd.fields
        return """
            \(apiVersion)
            kind: InitConfiguration
            \(localEndpoint)
            \(([registration] + cluster.paths.patchesForKubeadm).joined(separator: "\n"))
            ---
            \(apiVersion)
            kind: ClusterConfiguration
            clusterName: "\(cluster.id)"
            kubernetesVersion: \(version.tag)
            controlPlaneEndpoint: "\(endpoint.withPort(cluster.loadBalancerPort))"
            imageRepository: \(BlockYAML.quoted(images.registry))
            certificatesDir: \(BlockYAML.quoted(cluster.paths.pki))
            apiServer: { certSANs: ["\(cluster.vip ?? endpoint)"] }
            etcd: { local: { \(etcd.listed) } }
            dns: { \(images.dns.fields.listed) }
            networking: { podSubnet: "\(cluster.podRange)", serviceSubnet: "\(cluster.networks.services ?? "10.96.0.0/12")" }
            ---
            \(own.text)
            """
    }

    var join: String {
        ([
            apiVersion, "kind: JoinConfiguration", registration,
            "discovery: { file: { kubeConfigPath: \(Self.folder)/bootstrap.conf } }",
        ]
            + (host.has(.master) ? ["controlPlane: { \(localEndpoint) }"] : []) + cluster.paths.patchesForKubeadm)
            .asText
    }
}

extension Cluster {
    /// flannel's own default.
    static let defaultPodRange = "10.244.0.0/16"

    var podRange: String { networks.pods ?? Self.defaultPodRange }

    /// The name of a new cluster's API: the given one, or one below the domain that is reserved for private use.
    func endpoint(_ given: String) throws -> String {
        guard given.isEmpty || isSafeName(given) else {
            throw OperatorMessage(.usage, at: "endpoint", "'\(given)' is not a valid DNS name")
        }
        return given.isEmpty ? "api.\(id).internal" : given
    }
}

import ClusterModel
import RunEngine

/// The configuration of `kubeadm init` and `kubeadm join` for one host: v1beta4 from 1.31 on, v1beta3 before.
struct KubeadmDocuments {
    /// In memory on the host, while kubeadm runs.
    static let folder = "/run/rollbook-kubeadm"

    let host: Host
    let cluster: Cluster
    let version: KubernetesVersion
    /// Where the container runtime listens.
    let runtime: String
    /// False to keep kubeadm's own checks from pulling.
    var pullsImages = true

    private var apiVersion: String { version.kubeadmFormat }
    private var localEndpoint: String {
        "localAPIEndpoint: { advertiseAddress: \"\(host.clusterAddress)\", bindPort: \(cluster.apiPort) }"
    }

    /// Without `node-ip`, a host with several interfaces reports the one of its default route.
    private var registration: String {
        let address =
            version.minor >= 31
            ? "[{ name: node-ip, value: \"\(host.clusterAddress)\" }]" : "{ node-ip: \"\(host.clusterAddress)\" }"
        let policy = pullsImages ? "" : ", imagePullPolicy: Never"
        return
            "nodeRegistration: { name: \"\(host.name)\", criSocket: \"\(runtime)\", kubeletExtraArgs: \(address)\(policy) }"
    }

    /// The InitConfiguration, without patches.
    var initial: [String] { [apiVersion, "kind: InitConfiguration", localEndpoint, registration] }

    /// A KubeletConfiguration with the keys of an operator's file, which may be empty.
    static func kubelet(with keys: String, cgroupDriver: String) -> BlockYAML {
        var own = BlockYAML(keys.lines.filter { $0 != "---" })
        own.set("apiVersion", to: "kubelet.config.k8s.io/v1beta1")
        own.set("kind", to: "KubeletConfiguration")
        own.set("cgroupDriver", to: cgroupDriver)
        return own
    }

    /// `authority` is where the cluster's kubelet configuration expects the CA; kubeadm would always use its default.
    func join(authority: String) -> String {
        ([
            apiVersion, "kind: JoinConfiguration", registration, "caCertPath: \(BlockYAML.quoted(authority))",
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
    var serviceRange: String { networks.services ?? "10.96.0.0/12" }

    /// The name of a new cluster's API.
    func endpoint(_ given: String) throws -> String {
        guard given.isEmpty || isSafeName(given) else {
            throw OperatorMessage(.usage, at: "endpoint", "'\(given)' is not a valid DNS name")
        }
        return given.isEmpty ? defaultEndpoint : given
    }
}

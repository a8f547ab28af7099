import ClusterModel
import RemoteShell

@testable import ClusterSteps

/// Nodes whose files are as kubeadm would write them.
enum SimulatedSettings {
    /// The files that kubeadm of a version wrote, under their paths on a master.
    static func files(of version: String = "1.33.4") -> [String: String] {
        Fixtures.names(in: "kubeadm/\(version)").reduce(into: [:]) { texts, name in
            let folder = name == "config.yaml" ? "/var/lib/kubelet" : "/etc/kubernetes/manifests"
            texts["\(folder)/\(name)"] = String(
                decoding: Fixtures.bytes("kubeadm/\(version)/\(name)") ?? [],
                as: UTF8.self
            )
        }
    }

    private static let usual = files()
    private static let ofMaster = FileTexts.packed(usual)
    private static let ofWorker = FileTexts.packed(usual.filter { $0.key.hasSuffix("config.yaml") })

    static func answer(_ script: String, _ arguments: [String], isMaster: Bool) -> String? {
        if let ofAddOns = SimulatedAddOns.answer(script, arguments) { return ofAddOns }
        return switch script {
        case "\(Script.nodeSettings)", "\(Script.kubeadmWouldWrite)": isMaster ? ofMaster : ofWorker
        case "\(Script.pauseCandidates)", "\(Script.testLeaders)": ""
        case "\(Script.leaderElections)": "[leases]\n[address]\n[servers]\n[end]\n"
        case "\(Script.realPaths)":
            "[paths]\n" + arguments.map { "\($0)\t\($0)" }.asText + "[end]\n"
        case "\(Script.fileDigests)": "[digests]\n" + arguments.map { "1234567 \($0)" }.asText + "[end]\n"
        case "\(Script.configMapText)" where arguments.contains("kubelet-config"):
            ConfigMapText.answer(["kubelet": usual["/var/lib/kubelet/config.yaml"] ?? ""])
        case "\(Script.configMapText)" where arguments.contains("kube-proxy"):
            ConfigMapText.answer(["config.conf": kubeProxy, "kubeconfig.conf": configuration])
        case "\(Script.configMapText)" where arguments.contains(KubeProxyBackup.name): ConfigMapText.answer([:])
        case "\(Script.configMapText)": ConfigMapText.answer(configuration)
        default: nil
        }
    }

    private static let kubeProxy =
        "apiVersion: kubeproxy.config.k8s.io/v1alpha1\nkind: KubeProxyConfiguration\nmode: ipvs"

    static let configuration = """
        apiServer: {}
        apiVersion: kubeadm.k8s.io/v1beta4
        controlPlaneEndpoint: api.example:6443
        imageRepository: registry.k8s.io
        kind: ClusterConfiguration
        kubernetesVersion: v1.31.14

        """
}

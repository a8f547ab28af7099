import ClusterModel

/// Where a node has the kubeadm and the kubelet of an upgrade before they are installed, so that they can judge its settings.
enum FetchedPrograms {
    static let folder = "/var/lib/rollbook-host/upgrade"

    static func path(of program: String, _ version: KubernetesVersion) -> String { "\(folder)/\(version)/\(program)" }
}

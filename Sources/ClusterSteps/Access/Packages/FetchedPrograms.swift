import ClusterModel

/// Where a node keeps the new kubeadm and kubelet before they are installed, so that they can check the node's settings.
///
/// A master also keeps the kubeadm from before the upgrade there, until the next upgrade.
enum FetchedPrograms {
    static let folder = "/var/lib/rollbook-host/upgrade"

    static func path(of program: String, _ version: KubernetesVersion) -> String { "\(folder)/\(version)/\(program)" }
}

/// What a runbook needs of the way a cluster is built: one word of its `needs`.
///
/// The names are permanent, and Docs/OtherClusters.md lists them.
package enum ClusterNeed: String, Sendable, Hashable, CaseIterable {
    case kubeadm
    case manageVersions = "manage-versions"
    case manageNodes = "manage-nodes"
    case manageSettings = "manage-settings"
    case manageEncryption = "manage-encryption"
    case manageRuntime = "manage-runtime"
    case manageEtcd = "manage-etcd"
    case kubernetesPackages = "kubernetes-packages"
    case packagesOrBinaries = "packages-or-binaries"
    case containerdPackage = "containerd-package"
    case caKey = "ca-key"
    case encryption
    case stackedEtcd = "stacked-etcd"
    case rebuildableEtcd = "rebuildable-etcd"
    case externalEtcdPods = "external-etcd-pods"
    case vip
    case noCluster = "no-cluster"

    /// The need as a sentence, for help and for the manual.
    package var summary: String {
        switch self {
        case .kubeadm: "The control plane runs as kubeadm's static pods."
        case .manageVersions: "No installer manages the version of Kubernetes."
        case .manageNodes: "No installer manages the list of nodes."
        case .manageSettings: "No installer manages the settings of the control plane and the kubelets."
        case .manageEncryption: "No installer manages the encryption key."
        case .manageRuntime: "No installer manages the container runtime."
        case .manageEtcd: "No installer manages etcd's version, hosts and CA."
        case .kubernetesPackages: "The kubelet is installed from a package."
        case .packagesOrBinaries: "The kubelet is the package `kubelet`, or a binary that no package owns."
        case .containerdPackage: "containerd is installed from a package."
        case .caKey: "The masters have the key of the cluster's CA."
        case .encryption: "The API servers have an encryption configuration."
        case .stackedEtcd: "etcd runs as kubeadm's static pods on the masters."
        case .rebuildableEtcd: "If etcd is a systemd unit on the masters, it uses no container and is their only etcd."
        case .externalEtcdPods: "etcd runs as kubeadm's static pods on hosts of its own."
        case .vip: "The API has a VIP."
        case .noCluster: "No master has an API server yet."
        }
    }
}

package import ClusterModel

/// A program that has made a cluster, and that keeps a description of it which Rollbook does not update.
package enum Installer: String, Codable, Sendable, Hashable, CaseIterable {
    case kubespray = "Kubespray"
    case kubeKey = "KubeKey"

    /// Whether this installer rules out the runbooks with that need.
    package func conflicts(with need: ClusterNeed) -> Bool { conflict(with: need) != nil }

    /// What the installer would do to the change, and how to make that change with the installer.
    func conflict(with need: ClusterNeed) -> Obstacle? {
        let conflict = self == .kubespray ? Self.ofKubespray(need) : Self.ofKubeKey(need)
        return conflict.map { Obstacle("\(rawValue) manages this cluster, and \($0.effect)", next: $0.next) }
    }

    /// Sources: Kubespray's docs/operations, and its task file `encrypt-at-rest.yml`.
    private static func ofKubespray(_ need: ClusterNeed) -> (effect: String, next: String)? {
        switch need {
        case .manageVersions:
            (
                "its next run would install the binaries of its own kube_version again",
                "set kube_version in Kubespray's inventory, and run its upgrade-cluster.yml"
            )
        case .manageNodes:
            (
                "it sets up the nodes from its own inventory",
                "use Kubespray, as its docs/operations/nodes.md says: scale.yml adds a worker, remove-node.yml removes a node, "
                    + "and recover-control-plane.yml replaces a lost master"
            )
        case .manageSettings:
            (
                "it would overwrite these settings with its own",
                "set them in Kubespray's group_vars, and run its upgrade-cluster.yml with the present version"
            )
        case .manageEncryption:
            (
                "with kube_encrypt_secret_data its next run would rename the new key, which makes all Secrets unreadable",
                "keep the present key, because Kubespray supports only one"
            )
        case .manageRuntime:
            (
                "its next run would install its own containerd_version again",
                "set containerd_version in Kubespray's inventory, and run its upgrade-cluster.yml"
            )
        case .manageEtcd:
            (
                "it sets up etcd from its own inventory",
                "use Kubespray: upgrade-cluster.yml upgrades etcd, and recover-control-plane.yml replaces its hosts"
            )
        default: nil
        }
    }

    /// KubeKey writes no encryption configuration, and its upgrades take the settings from the cluster.
    private static func ofKubeKey(_ need: ClusterNeed) -> (effect: String, next: String)? {
        switch need {
        case .manageVersions:
            (
                "it would give new nodes the version in its own configuration",
                "upgrade with KubeKey 3: kk upgrade -f CONFIGURATION"
            )
        case .manageNodes:
            ("it sets up the nodes from its own configuration", "use KubeKey: kk add nodes, or kk delete node")
        case .manageRuntime:
            ("it installs containerd from an archive", "replace those binaries by hand, on one drained node at a time")
        case .manageEtcd:
            ("it sets up etcd from its own configuration", "use KubeKey 3: kk upgrade --with-etcd, or kk add nodes")
        default: nil
        }
    }
}

import ClusterModel

/// One setting of a component, under the name by which an operator accepts its loss.
struct Setting: Hashable, Sendable {
    enum Content: Hashable, Sendable {
        case flag(String, values: [String])
        case volume(ControlPlaneSettings.Volume)
        case field(String, value: String)
    }

    /// Nil for the kubelet.
    let component: ControlPlaneSettings.Component?
    let content: Content

    var program: String { component?.program ?? "kubelet" }

    /// Such as `apiServer.oidc-client-id`, `apiServer.mount./etc/oidc` or `kubelet.maxPods`.
    var name: String {
        let owner = component?.rawValue ?? "kubelet"
        return switch content {
        case .flag(let name, _), .field(let name, _): "\(owner).\(name)"
        case .volume(let volume): "\(owner).mount.\(volume.mountPath)"
        }
    }

    /// Equal for settings that have the same effect.
    var text: String {
        switch content {
        case .flag(let name, let values): values.map { "--\(name)=\($0)" }.joined(separator: " ")
        case .volume(let volume): "the mount \(volume.hostPath):\(volume.mountPath)\(volume.readOnly ? ":ro" : "")"
        case .field(let name, let value): "\(name): \(value)"
        }
    }

    /// The settings of a component by name, without those that are not the operator's.
    static func all(of component: ControlPlaneSettings.Component?, in found: ComponentSettings) -> [String: Setting] {
        let contents =
            found.flags.map { Content.flag($0.key, values: $0.value) } + found.volumes.map(Content.volume)
            + found.fields.map { Content.field($0.key, value: $0.value) }
        let settings = contents.map { Setting(component: component, content: $0) }.filter { !$0.isKubeadms }
        return Dictionary(settings.map { ($0.name, $0) }) { first, _ in first }
    }

    /// Settings that matter only at a member's first start, or that kubeadm looks up on the node when it really writes the files.
    private static let namesOfNoEffect: Set = [
        "etcd.name", "etcd.initial-cluster", "etcd.initial-cluster-state", "etcd.initial-cluster-token",
        "kubelet.containerRuntimeEndpoint",
    ]

    /// kubeadm chooses between these by the tag of etcd, which `etcd-upgrade` may have passed.
    private static let defaultsOfEtcd: Set = [
        "--experimental-initial-corrupt-check=true", "--experimental-watch-progress-notify-interval=5s",
        "--feature-gates=InitialCorruptCheck=true", "--watch-progress-notify-interval=5s",
    ]

    /// Defaults that newer versions of kubeadm have dropped; they matter only if the kubeadm that wrote a manifest cannot be asked.
    private static let formerDefaults: Set = [
        "apiServer.mount./etc/pki", "controllerManager.mount./etc/pki",
        "controllerManager.mount./usr/libexec/kubernetes/kubelet-plugins/volume/exec",
    ]

    var isFormerDefault: Bool { Self.formerDefaults.contains(name) }

    private var isKubeadms: Bool { Self.namesOfNoEffect.contains(name) || Self.defaultsOfEtcd.contains(text) }
}

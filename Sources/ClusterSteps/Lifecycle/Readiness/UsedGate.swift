import ClusterModel
import RunEngine

/// A feature gate that is set, and where.
struct UsedGate: Hashable {
    enum Place: Hashable {
        case controlPlane(ControlPlaneSettings.Component)
        /// In the component's ConfigMap.
        case configuration(ConfigurationChange.Program)
        case file(String, HostName)
        /// In a drop-in of the kubelet, or in another configuration file than kubeadm's.
        case kubeletFile(String, HostName)
        case kubeletPatch(HostName)

        var host: HostName? {
            switch self {
            case .controlPlane, .configuration: nil
            case .file(_, let host), .kubeletFile(_, let host), .kubeletPatch(let host): host
            }
        }

        /// The binary that checks the feature gate.
        ///
        /// The kubelet and kube-proxy check their gates only when they start, but the API server knows the same gates.
        var judge: String {
            guard case .controlPlane(let component) = self else { return "kube-apiserver" }
            return component.program
        }

        var reader: String {
            switch self {
            case .controlPlane(let component): component.program
            case .configuration(.kubeProxy): "kube-proxy"
            case .configuration, .file, .kubeletFile, .kubeletPatch: "the kubelet"
            }
        }
    }

    let name: String
    let value: String
    let place: Place
    /// The current version of the component that has the gate.
    let since: KubernetesVersion

    var flag: String { "--feature-gates=\(name)=\(value)" }

    var remedy: String {
        switch place {
        case .controlPlane(let component):
            "remove it from \(component.rawValue).flags.feature-gates in a settings file, and \(UsedSettings.apply)"
        case .configuration(let program):
            "put featureGates.\(name) under \(program.rawValue).remove in a settings file, and \(UsedSettings.apply)"
        case .file(let path, _): "remove it from --feature-gates in \(path)"
        case .kubeletFile(let path, _): "remove it from featureGates in \(path)"
        case .kubeletPatch: "remove it from featureGates in kubeadm's patch of the kubelet"
        }
    }

    /// Reads `A=true,kube:B=false`.
    static func all(inFlag text: String, at place: Place, since version: KubernetesVersion) -> [UsedGate] {
        text.matches(of: /([A-Za-z0-9]+)\s*=\s*([A-Za-z0-9]+)/).map {
            UsedGate(name: String($0.1), value: String($0.2), place: place, since: version)
        }
    }

    /// The `featureGates` of a configuration.
    static func settings(in configuration: ComponentSettings) -> [String: String] {
        let pairs = (configuration.fields["featureGates"] ?? "").matches(of: /"([A-Za-z0-9]+)":"?([A-Za-z]+)/)
        return Dictionary(pairs.map { (String($0.1), String($0.2)) }) { $1 }
    }
}

/// The keys that a settings file sets and removes in the configuration of all kubelets, or of kube-proxy.
package struct ConfigurationChange: Codable, Sendable, Hashable {
    /// Named as in the settings file.
    package enum Program: String, Codable, Sendable, CaseIterable {
        case kubelet, kubeProxy

        /// Keys that must not be set for all nodes, and why.
        package var fixedKeys: [String: String] {
            let ofFile = "says what kind of file it is"
            let ofNode = "belongs to one node"
            let ofPods = "would break the pods that run on a node"
            return switch self {
            case .kubelet:
                [
                    "apiVersion": ofFile, "kind": ofFile, "providerID": ofNode, "containerRuntimeEndpoint": ofNode,
                    "imageServiceEndpoint": ofNode, "cgroupDriver": ofPods, "cgroupRoot": ofPods,
                    "cgroupsPerQOS": ofPods, "podLogsDir": ofPods,
                    "rotateCertificates": "is turned on again by kubeadm at every upgrade",
                    "staticPodPath": "is where the kubelet finds the control plane",
                ]
            case .kubeProxy: ["apiVersion": ofFile, "kind": ofFile, "hostnameOverride": ofNode]
            }
        }
    }

    package struct Entry: Codable, Sendable, Hashable {
        package let path: [String]
        /// YAML on one line.
        package let value: String

        package init(path: [String], value: String) {
            self.path = path
            self.value = value
        }

        package var name: String { path.joined(separator: ".") }
    }

    package let program: Program
    package var entries: [Entry] = []
    /// Paths with dots between their keys, which may have dots themselves.
    package var removed: [String] = []

    package init(_ program: Program) { self.program = program }
}

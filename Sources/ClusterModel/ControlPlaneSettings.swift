/// The wanted settings of the control plane; the file's format is specified in Docs/Settings.md.
package struct ControlPlaneSettings: Codable, Sendable, Hashable {
    /// Named as in kubeadm's ClusterConfiguration, in the order in which they are restarted.
    package enum Component: String, Codable, Sendable, CaseIterable {
        case etcd, apiServer, controllerManager, scheduler
    }

    package struct Volume: Codable, Sendable, Hashable {
        package var name = ""
        package var hostPath = ""
        package var mountPath = ""
        package var readOnly = true

        package init() {}
    }

    package struct Part: Codable, Sendable, Hashable {
        package let component: Component
        /// By name, without dashes in front.
        package var flags: [String: String] = [:]
        package var removedFlags: [String] = []
        package var volumes: [Volume] = []
        /// Texts by their paths on the masters.
        package var files: [String: String] = [:]

        package init(_ component: Component) { self.component = component }
    }

    package let parts: [Part]

    package init(parts: [Part]) { self.parts = parts }
}

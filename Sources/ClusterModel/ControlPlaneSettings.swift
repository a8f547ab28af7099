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
        /// Flags that are given several times, with their values in order; nil for none.
        package var repeatedFlags: [String: [String]]?
        package var removedFlags: [String] = []
        package var volumes: [Volume] = []
        /// Texts by their paths on the masters.
        package var files: [String: String] = [:]

        package init(_ component: Component) { self.component = component }

        /// The values of every flag that is set.
        package var allFlags: [String: [String]] { flags.mapValues { [$0] }.merging(repeatedFlags ?? [:]) { $1 } }

        package mutating func set(_ flag: String, to values: [String]) {
            if values.count == 1 {
                flags[flag] = values[0]
            } else {
                repeatedFlags = (repeatedFlags ?? [:]).merging([flag: values]) { $1 }
            }
        }
    }

    /// Flags that say which host or which data a component is; one value for all masters would break the cluster.
    package static let flagsOfOneHost: Set = [
        "advertise-address", "advertise-client-urls", "data-dir", "force-new-cluster", "initial-advertise-peer-urls",
        "initial-cluster", "listen-client-urls", "listen-peer-urls", "name", "wal-dir",
    ]

    package let parts: [Part]
    /// What the file says about the kubelets and kube-proxy; nil for nothing.
    package let changes: [ConfigurationChange]?

    package init(parts: [Part], changes: [ConfigurationChange] = []) {
        self.parts = parts
        self.changes = changes.isEmpty ? nil : changes
    }

    package func part(_ component: Component) -> Part? { parts.first { $0.component == component } }

    package func change(of program: ConfigurationChange.Program) -> ConfigurationChange? {
        changes?.first { $0.program == program }
    }
}

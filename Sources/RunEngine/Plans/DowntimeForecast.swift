package import ClusterModel

/// The applications that a plan will leave without a ready pod for a while.
package struct DowntimeForecast: Sendable, Hashable, Codable {
    package enum Reason: String, Sendable, Hashable, Codable, CaseIterable {
        case unmanaged, volume, selector
        case noRoom = "no-room"
        case reboot
        case oneReplica = "one-replica"
        case oneBatch = "one-batch"
    }

    package struct Application: Sendable, Hashable, Codable {
        package let kind: String
        /// `NAMESPACE/NAME`.
        package let name: String
        package let reason: Reason
        /// Where its pods are when it first goes down.
        package let hosts: [HostName]

        package init(kind: String, name: String, reason: Reason, hosts: [HostName]) {
            (self.kind, self.name, self.reason, self.hosts) = (kind, name, reason, hosts)
        }

        package var text: String {
            let place = hosts.map(\.text).joined(separator: ", ")
            let why =
                switch reason {
                case .unmanaged: "it is evicted from \(place), and no controller recreates it"
                case .volume: "a volume ties it to \(place)"
                case .selector: "its selector, affinity or tolerations allow no node besides \(place)"
                case .noRoom: "no node besides \(place) has room for it"
                case .reboot: "it runs only on \(place), and stays there during a reboot"
                case .oneReplica: "it has one ready replica, on \(place)"
                case .oneBatch: "all its replicas will be on \(place), and no PodDisruptionBudget keeps one"
                }
            return "\(kind) \(name): \(why)"
        }
    }

    /// Those that are down for a whole turn come first.
    package let applications: [Application]
    /// Why no prediction could be made; nil if it was.
    package let unknown: String?

    package init(_ applications: [Application], unknown: String? = nil) {
        self.applications = applications
        self.unknown = unknown
    }
}

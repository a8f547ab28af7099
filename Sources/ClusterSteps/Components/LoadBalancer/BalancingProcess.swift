import RunEngine

/// Programs that balance or hold a VIP, however they were started: by systemd, in a container, as a static pod.
///
/// kubeadm's guide has HAProxy and keepalived as static pods, kube-vip is nothing else, and systemd knows nothing of any of them.
package struct BalancingProcess: Codable, Sendable, Hashable {
    package let name: String
    /// It has processes of its own around it, as in a container.
    package let isContained: Bool

    package var displayName: String { isContained ? "\(name) in a container" : "\(name) without a unit" }

    /// Who moves a VIP.
    private static let movers: Set<String> = ["keepalived", "kube-vip", "pacemakerd", "ucarp", "vrrpd"]

    var movesVIP: Bool { Self.movers.contains(name) }

    /// Reads the lines of `balancing`; nil when there are none, as in what earlier programs recorded.
    static func list(_ rows: [[String]]?) -> [BalancingProcess]? {
        let found = (rows ?? []).filter { $0.count == 2 }.map {
            BalancingProcess(name: $0[0], isContained: $0[1] == "container")
        }
        return found.isEmpty ? nil : found
    }
}

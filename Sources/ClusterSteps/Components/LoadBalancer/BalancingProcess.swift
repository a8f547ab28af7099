import RunEngine

/// Programs that balance or hold a VIP, however they were started: by systemd, in a container, as a static pod.
///
/// kubeadm's guide runs HAProxy and keepalived as static pods, as kube-vip always runs, and systemd does not know about these.
package struct BalancingProcess: Codable, Sendable, Hashable {
    package let name: String
    /// The process has its own PID namespace, as in a container.
    package let isContained: Bool

    package var displayName: String { isContained ? "\(name) in a container" : "\(name) without a unit" }

    /// Programs that move a VIP.
    private static let movers: Set<String> = ["keepalived", "kube-vip", "pacemakerd", "ucarp", "vrrpd"]

    var movesVIP: Bool { Self.movers.contains(name) }

    /// Reads the lines of `balancing`; nil when there are none, as in what earlier releases recorded.
    static func list(_ rows: [[String]]?) -> [BalancingProcess]? {
        let found = (rows ?? []).filter { $0.count == 2 }.map {
            BalancingProcess(name: $0[0], isContained: $0[1] == "container")
        }
        return found.isEmpty ? nil : found
    }
}

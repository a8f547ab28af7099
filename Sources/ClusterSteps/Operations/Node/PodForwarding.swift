import ClusterModel
import RunEngine

/// Whether a node's firewalld forwards the traffic of pods.
///
/// A node whose firewalld does not is Ready all the same. ufw gets only a hint: most CNI plugins have rules that come before its policy.
struct PodForwarding {
    /// The pod ranges that firewalld does not seem to forward.
    private let blocked: [CIDR]

    init(_ state: HostSecurity.Value, pods: [CIDR]) {
        let firewalls = state.firewalls.filter { $0.program == .firewalld }
        blocked = pods.filter { range in firewalls.contains { !$0.forwards(range) } }
    }

    private var event: String { "firewalld does not forward the pod range \(blocked.map(\.description).listed)" }

    /// Refuses a host that is not a node yet; returns the warning if the operator ignores that.
    ///
    /// `pods` is read only where firewalld runs.
    static func require(
        on host: Host,
        _ facts: any FactReader,
        pods: () async throws -> [CIDR]
    ) async throws -> [PlannedChange] {
        guard facts.cluster.policy(of: FirewallRefusal.check).severity == .fail else { return [] }
        let state = try await UnboundFacts(facts).read(HostSecurity(of: host), on: host.name)
        guard state.firewalls.contains(where: { $0.program == .firewalld }) else { return [] }
        let forwarding = Self(state, pods: try await pods())
        guard !forwarding.blocked.isEmpty else { return [] }
        let ignored = try facts.ignored.warning(
            orRefusal: .podForwarding,
            forwarding.event,
            next: FirewallRefusal.advice
        )
        return [PlannedChange(ignored)]
    }

    /// The hint for a running node whose ufw has no rule for the pod ranges.
    static func hint(aboutUFW state: HostSecurity.Value, pods: [CIDR]) -> String? {
        let ranges = pods.filter { range in state.firewalls.contains { $0.program == .ufw && !$0.forwards(range) } }
        guard !ranges.isEmpty else { return nil }
        let commands = ranges.flatMap { ["ufw route allow from \($0)", "ufw route allow to \($0)"] }
        return "ufw leaves forwarding to the CNI plugin; if this node's pods are cut off: "
            + commands.joined(separator: "; ")
    }

    /// The warning for a running node, with a command that needs no reload of firewalld.
    func warning(on host: HostName) -> (event: String, next: String)? {
        guard !blocked.isEmpty else { return nil }
        let sources = blocked.map { "--change-source=\($0)" }.joined(separator: " ")
        return (
            "\(event), and Rollbook does not change that on a running node",
            "if its pods are cut off, on \(host): firewall-cmd --zone=trusted \(sources), and again with --permanent"
        )
    }
}

extension FactReader {
    /// The pod ranges from the inventory, else from kubeadm's configuration, else the default of a new cluster.
    func podRanges() async throws -> [CIDR] {
        if let named = cluster.networks.pods { return [try CIDR(named)] }
        for master in cluster.hosts(in: .master) {
            let leftovers = await UnboundFacts(self).look(at: ClusterLeftovers(cluster.paths), on: master.name)
            if case .seen(let found) = leftovers, found.files.isEmpty { continue }
            let known = BlockYAML(try await ConfigMapText.kubeadm(KubernetesAPI.chosen(self)).read(self))
            return (known["networking", "podSubnet"] ?? "").split(separator: ",").compactMap {
                HostFirewall.range(String($0))
            }
        }
        return [try CIDR(cluster.podRange)]
    }
}

import ClusterModel
import RunEngine

/// `preflight.firewall`: what firewalls, SELinux and AppArmor on a host would keep from working.
///
/// The check only reports, and never switches anything off. A host's own rules are only part of the path: what really gets through is
/// found by connecting from host to host.
struct CheckFirewall: PreflightCheck {
    static let name = FirewallRefusal.check
    static let title = "Firewall and access control"
    static let summary = "firewalld, ufw, SELinux and AppArmor; never switched off"

    func facts(on target: StepTarget) -> [FactRequest] {
        target.host.map { [FactRequest(HostSecurity(of: $0), on: $0.name)] } ?? []
    }

    /// Load balancers too.
    func concerns(_ host: Host, in cluster: Cluster) -> Bool { true }

    func assess(_ facts: any FactReader, on host: Host) async throws -> Assessment {
        let state = try await facts.read(HostSecurity(of: host), on: host.name)
        var warnings: [String] = []
        var fine: [String] = []
        let callers = DialPlan.callers(of: host, in: facts.cluster)
        let needed = Self.list(callers.map(\.port))
        let failure = state.firewalldFailure(on: host.name)
        if let failure { warnings += [failure.event, failure.next].compactMap(\.self) }
        for firewall in state.firewalls {
            let closed = Self.closed(by: firewall, state, on: host, in: facts.cluster)
            let program = firewall.program.rawValue
            if callers.isEmpty {
                fine.append("\(program) is on; no other host needs a port of this host")
            } else if closed.isEmpty {
                fine.append("\(program) lets the cluster's hosts in at \(needed)")
            }
            warnings += closed
            if !closed.isEmpty { warnings.append(FirewallRefusal.advice) }
        }
        if state.firewalls.isEmpty, failure == nil, !state.dropping.isEmpty, !callers.isEmpty {
            let program = state.dropping == [HostSecurity.Value.iptables] ? "iptables" : "nftables"
            warnings.append(
                "\(program) drops what its rules do not let in (\(state.dropping.joined(separator: ", ")));"
                    + " whether \(needed) get through shows only by connecting"
            )
        }
        warnings += Self.selinux(state, on: host)
        if state.isAppArmorOn, !state.hasAppArmorParser, host.has(.master) || host.has(.worker) {
            warnings.append(
                "AppArmor is on, but there is no apparmor_parser: no container starts; apt-get install apparmor"
            )
        }
        guard warnings.isEmpty else { return .warn(warnings.joined(separator: "; ")) }
        if let mode = state.selinux { fine.append("SELinux is \(mode)") }
        if state.isAppArmorOn { fine.append("AppArmor is on") }
        return .ok(fine.isEmpty ? "no firewall, SELinux or AppArmor" : fine.joined(separator: "; "))
    }

    /// The ports at which a firewall keeps other hosts of the cluster out.
    private static func closed(
        by firewall: HostFirewall,
        _ state: HostSecurity.Value,
        on host: Host,
        in cluster: Cluster
    ) -> [String] {
        let closed = DialPlan.callers(of: host, in: cluster).compactMap { port, addresses in
            let kept = addresses.filter { !firewall.admits(.tcp(port), from: $0, through: state.interface) }
            return kept.isEmpty ? nil : (port: port, addresses: kept)
        }
        return grouped(closed).map { ports, addresses in
            "\(firewall.program.rawValue) does not let \(list(ports)) in from \(cluster.named(addresses))"
        }
    }

    /// Ports for the same addresses together.
    private static func grouped(_ closed: [(port: Int, addresses: [IPAddress])]) -> [([Int], [IPAddress])] {
        var groups: [(ports: [Int], addresses: [IPAddress])] = []
        for (port, addresses) in closed {
            if let index = groups.firstIndex(where: { $0.addresses == addresses }) {
                groups[index].ports.append(port)
            } else {
                groups.append(([port], addresses))
            }
        }
        return groups
    }

    private static func list(_ ports: [Int]) -> String { ports.map { "\($0)/tcp" }.joined(separator: ", ") }

    private static func selinux(_ state: HostSecurity.Value, on host: Host) -> [String] {
        var warnings: [String] = []
        if state.selinux != "enforcing", state.selinux != nil, state.selinuxAtBoot == "enforcing" {
            warnings.append("SELinux is \(state.selinux ?? "") now, and would be enforcing after the next boot")
        }
        guard state.selinux == "enforcing" else { return warnings }
        if host.has(.loadBalancer), state.haproxyMayConnect == false {
            warnings.append("SELinux keeps HAProxy from connecting to any port: setsebool -P haproxy_connect_any 1")
        }
        if !state.hasContainerPolicy, host.has(.master) || host.has(.worker) {
            warnings.append(
                "SELinux is enforcing without container-selinux: install it, or containers cannot access their files"
            )
        }
        return warnings
    }
}

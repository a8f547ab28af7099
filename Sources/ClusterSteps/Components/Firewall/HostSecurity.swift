import ClusterModel
import RunEngine

/// Which firewalls and access controls a host has, and what they let through.
struct HostSecurity: Fact {
    static let name = "host.security"
    private let address: String

    init(of host: Host) { address = IPAddress(host.clusterAddress)?.description ?? host.clusterAddress }

    struct Value: Codable, Sendable, Hashable {
        /// The firewalls that are running.
        let firewalls: [HostFirewall]
        /// True if firewalld could not load its rules, and else nil.
        let hasFailedFirewalld: Bool?
        /// The interface with the address that other hosts of the cluster use.
        let interface: String?
        /// Chains of input that drop by default: nftables' as `family table chain`, and `iptables INPUT`.
        let dropping: [String]
        /// `enforcing`, `permissive`, or nil where the kernel does not have it on.
        let selinux: String?
        let selinuxAtBoot: String?
        let hasContainerPolicy: Bool
        /// nil where there is no such switch.
        let haproxyMayConnect: Bool?
        let isAppArmorOn: Bool
        let hasAppArmorParser: Bool

        /// Now, or after the next boot.
        var hasSELinux: Bool { selinux != nil || selinuxAtBoot == "enforcing" }

        /// A failed firewalld is not off: it runs with the rules of its package, which let in little but ssh.
        func firewalldFailure(on host: HostName) -> OperatorMessage? {
            guard hasFailedFirewalld == true else { return nil }
            return .refusal(
                "firewalld on \(host) has failed to load its rules",
                next: "on \(host): journalctl -u firewalld; fix the errors, then firewall-cmd --reload"
            )
        }

        /// The command that lets this address in at a port, for a host that drops with rules of its own.
        func opening(_ port: Int, for address: IPAddress) -> String? {
            guard let chain = dropping.first else { return nil }
            let isIPv6 = address.family == .v6
            guard chain != Self.iptables else {
                return "\(isIPv6 ? "ip6tables" : "iptables") -I INPUT -p tcp -s \(address) --dport \(port) -j ACCEPT,"
                    + " and save it where it is restored from at boot"
            }
            return "nft insert rule \(chain) \(isIPv6 ? "ip6" : "ip") saddr \(address) tcp dport \(port) accept,"
                + " and the same in /etc/nftables.conf"
        }

        static let iptables = "iptables INPUT"
    }

    /// Looks without loading anything into the kernel.
    ///
    /// ufw is read from its files, because its own `status` loads modules; nftables and iptables are asked only when in use already.
    var command: RemoteCommand {
        RemoteCommand(
            Script.hostSecurity,
            [address],
            as: .root
        )
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        let enforce = try output.line("selinux")
        let boot = try output.line("boot")
        let haproxy = try output.line("haproxy")
        let interface = try output.lines("interface").first
        let ufw = HostFirewall.ufw(try output.lines("ufw"), interface: interface, own: IPAddress(address))
        let drops = try output.line("iptables") == "-P INPUT DROP"
        return Value(
            firewalls: [try Self.firewalld(output), ufw].compactMap { $0 },
            hasFailedFirewalld: try output.lines("firewalld").first == "failed" ? true : nil,
            interface: interface,
            dropping: Self.dropping(try output.lines("nftables")) + (drops ? [Value.iptables] : []),
            selinux: enforce.isEmpty ? nil : enforce == "1" ? "enforcing" : "permissive",
            selinuxAtBoot: boot.isEmpty ? nil : boot,
            hasContainerPolicy: !(try output.lines("policy").isEmpty),
            haproxyMayConnect: haproxy.isEmpty ? nil : haproxy == "1",
            isAppArmorOn: try output.line("apparmor") == "Y",
            hasAppArmorParser: !(try output.lines("parser").isEmpty)
        )
    }

    private static func firewalld(_ output: SectionedOutput) throws -> HostFirewall? {
        let lines = try output.lines("firewalld")
        guard lines.first == "running" else { return nil }
        return FirewalldListing(
            zones: Array(lines.dropFirst()),
            policies: try output.lines("policies"),
            services: try output.lines("services"),
            sets: try output.lines("sets")
        ).firewall(default: try output.line("default"))
    }

    /// Of `nft list chains`: chains of the input hook with policy drop.
    private static func dropping(_ lines: [String]) -> [String] {
        var found: [String] = []
        var (table, chain) = ("", "")
        for line in lines {
            let words = line.split(whereSeparator: \.isWhitespace)
            if words.first == "table", words.count >= 3 { table = "\(words[1]) \(words[2])" }
            if words.first == "chain", words.count >= 2 { chain = String(words[1]) }
            if line.contains("hook input"), line.contains("policy drop") { found.append("\(table) \(chain)") }
        }
        return found
    }
}

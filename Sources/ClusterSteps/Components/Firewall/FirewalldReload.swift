import ClusterModel
import RunEngine

/// What a reload would change; firewalld needs a reload for a new policy.
struct FirewalldReload: ChangingFact {
    static let name = "host.firewalld-reload"

    struct Value: Codable, Sendable, Hashable {
        /// If the policy exists, no reload is needed.
        let hasPolicy: Bool
        /// Every zone has a target, so a listing without a line has failed.
        let isListed: Bool
        /// Runtime rules that are not permanent, such as `public ports: 2222/tcp`.
        let unsaved: [String]
        /// Permanent rules that are not active.
        let unloaded: [String]
        /// A reload empties iptables too, whoever wrote its rules.
        let emptiesIptables: Bool
        /// Rules of iptables beyond firewalld's direct ones; nil if firewalld keeps all its rules there, and they cannot be told apart.
        let foreignRules: Int?

        /// Refuses a reload that would change any rule: one of them may decide whether SSH gets in.
        ///
        /// - Returns: the warning, if the operator has ignored a guess.
        @discardableResult
        func requireHarmless(_ ignored: IgnoredNames = IgnoredNames()) throws -> String? {
            guard !hasPolicy else { return nil }
            guard isListed else {
                throw OperatorMessage.refusal(
                    "firewalld does not list its rules",
                    next: "firewall-cmd --list-all-zones; firewall-offline-cmd --check-config"
                )
            }
            let dropped = unsaved.isEmpty ? nil : "drop what is not permanent (\(Self.some(of: unsaved)))"
            let loaded = unloaded.isEmpty ? nil : "switch on what is only permanent (\(Self.some(of: unloaded)))"
            let differences = [dropped, loaded].compactMap(\.self)
            guard differences.isEmpty else {
                throw OperatorMessage.refusal(
                    "firewalld needs a reload, which would \(differences.joined(separator: ", and "))",
                    next: "add or remove each with firewall-cmd, with or without --permanent, until both agree"
                )
            }
            guard emptiesIptables, let foreignRules, foreignRules > 0 else { return nil }
            return try ignored.warning(
                orRefusal: .firewalldReload,
                "firewalld needs a reload, which would delete rules of iptables that are not its own",
                next: "iptables-save shows them; if unneeded, create the policy yourself, as Docs/Hosts.md says"
            )
        }

        var changes: [PlannedChange] {
            guard !hasPolicy else { return [] }
            let flush = emptiesIptables ? "; that flushes iptables, and firewalld restores only its own rules" : ""
            return [PlannedChange("reload firewalld for the policy \(FirewallRules.policy)" + flush)]
        }

        private static func some(of rules: [String]) -> String {
            rules.prefix(3).joined(separator: "; ") + (rules.count > 3 ? "; and \(rules.count - 3) more" : "")
        }
    }

    var command: RemoteCommand { RemoteCommand(Script.firewalldReload, [FirewallRules.policy], as: .root) }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        // Source: may_skip_flush_direct_backends in firewalld's fw.py, which came with 2.0.
        let major = Int(try output.line("version").prefix { $0 != "." }) ?? 0
        let maySpareIptables = try major >= 2 || output.lines("version").contains("spares iptables")
        let usesIptables = try output.line("backend") == "iptables"
        let direct = try output.lines("direct")
        guard let inIptables = Int(try output.line("iptables")) else { throw IncompleteAnswer(section: "iptables") }
        // A chain is `FAMILY TABLE NAME`, and no rule; those for bridges are not in iptables.
        let ownRules = direct.count { $0.words.count > 3 && $0.hasPrefix("ipv") }
        return Value(
            hasPolicy: try output.line("policy") == "running",
            isListed: try output.line("listed") == "both",
            unsaved: try output.lines("unsaved").sorted(),
            unloaded: try output.lines("unloaded").sorted(),
            emptiesIptables: !maySpareIptables || usesIptables || !direct.isEmpty,
            foreignRules: usesIptables ? nil : max(0, inIptables - ownRules)
        )
    }
}

import ClusterModel
import RunEngine

/// What the reload would change that firewalld needs for a new policy.
struct FirewalldReload: ChangingFact {
    static let name = "host.firewalld-reload"

    struct Value: Codable, Sendable, Hashable {
        /// Then there is no reload.
        let hasPolicy: Bool
        /// Every zone has a target, so a listing without a line has failed.
        let isListed: Bool
        /// Rules that run and are not permanent, as `public ports: 2222/tcp`.
        let unsaved: [String]
        /// Permanent rules that do not run.
        let unloaded: [String]

        /// Refuses a reload that would change any rule: one of them may decide whether SSH gets in.
        func requireHarmless() throws {
            guard !hasPolicy else { return }
            guard isListed else {
                throw OperatorMessage.refusal(
                    "firewalld does not list its rules",
                    next: "firewall-cmd --list-all-zones"
                )
            }
            guard unsaved.isEmpty else {
                throw OperatorMessage.refusal(
                    "firewalld needs a reload, which would drop what is not permanent: \(Self.some(of: unsaved))",
                    next: "firewall-cmd --runtime-to-permanent to keep that, or --reload to drop it"
                )
            }
            guard unloaded.isEmpty else {
                throw OperatorMessage.refusal(
                    "firewalld needs a reload, which would switch on what is only permanent: \(Self.some(of: unloaded))",
                    next: "firewall-cmd --reload to have that, or --runtime-to-permanent to drop it"
                )
            }
        }

        private static func some(of rules: [String]) -> String {
            rules.prefix(3).joined(separator: "; ") + (rules.count > 3 ? "; and \(rules.count - 3) more" : "")
        }
    }

    var command: RemoteCommand { RemoteCommand(Script.firewalldReload, [FirewallRules.policy], as: .root) }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        return Value(
            hasPolicy: try output.line("policy") == "running",
            isListed: try output.line("listed") == "both",
            unsaved: try output.lines("unsaved").sorted(),
            unloaded: try output.lines("unloaded").sorted()
        )
    }
}

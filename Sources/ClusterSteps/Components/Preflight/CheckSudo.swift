import ClusterModel
import RunEngine

/// `preflight.sudo`: commands reach root, with all of root's rights, and will next time too.
///
/// If `sudo` refuses at once, the host cannot be read at all, which already blocks it. This check looks for access that works now
/// but will fail later, or that works only in part.
struct CheckSudo: PreflightCheck {
    static let name = "sudo"
    static let title = "Root"
    static let summary = "The login user can become root without a prompt"

    func facts(on target: StepTarget) -> [FactRequest] { [FactRequest(RootAccess(), on: target.name)] }

    /// Load balancers too.
    func concerns(_ host: Host, in cluster: Cluster) -> Bool { true }

    func assess(_ facts: any FactReader, on host: Host) async throws -> Assessment {
        let access = try await facts.read(RootAccess(), on: host.name)
        let user = access.login ?? host.ssh.user
        let rule = "\(user) ALL=(root) NOPASSWD: ALL"
        let remedy = "echo '\(rule)' >/etc/sudoers.d/rollbook && visudo -c"
        guard access.user == 0 else {
            return .fail("commands run as user \(access.user), not as root", remedy: remedy)
        }
        guard access.missingCapabilities.isEmpty else {
            let missing = access.missingCapabilities.joined(separator: ", ")
            return .fail("root lacks capabilities here: no \(missing)", remedy: "log in outside of any container")
        }
        guard access.login != nil else { return .ok("logged in as root") }
        let hasPassword = if case .sudoWithPassword = host.ssh.become { true } else { false }
        var warnings: [String] = []
        if !hasPassword, !access.rules.isEmpty, !access.rules.contains(where: Self.isUnasked) {
            warnings.append("sudo asks \(user) for a password, though not right now; add '\(rule)' to its rules")
        }
        if access.isInputRecorded {
            warnings.append("sudo records what commands are given on standard input (log_input), secrets too")
        }
        return warnings.isEmpty
            ? .ok("sudo makes \(user) root without a prompt") : .warn(warnings.joined(separator: "; "))
    }

    /// `(ALL : ALL) NOPASSWD: ALL`, or for the shell alone; `!authenticate` in the defaults is the same for all rules.
    private static func isUnasked(_ rule: String) -> Bool {
        rule == "!authenticate"
            || rule.contains("NOPASSWD:") && (rule.hasSuffix("ALL") || rule.contains("/bin/sh"))
    }
}

/// What commands that are sent as root really are on a host.
struct RootAccess: Fact {
    static let name = "host.root"

    init() {}

    struct Value: Codable, Sendable, Hashable {
        /// The effective user id.
        let user: Int
        /// Who logged in, if they became root through sudo.
        let login: String?
        /// What sudo allows that user, a rule each, and `!authenticate` when it never asks.
        let rules: [String]
        let isInputRecorded: Bool
        let missingCapabilities: [String]
    }

    /// Without these, loading modules, mounting, firewalls or services do not work.
    ///
    /// Numbers: linux/capability.h.
    private static let capabilities: [(bit: Int, name: String)] = [
        (1, "CAP_DAC_OVERRIDE"), (12, "CAP_NET_ADMIN"), (19, "CAP_SYS_PTRACE"), (21, "CAP_SYS_ADMIN"),
        (22, "CAP_SYS_BOOT"),
    ]

    var command: RemoteCommand {
        RemoteCommand(
            Script.rootAccess,
            as: .root
        )
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        let login = try output.line("login")
        guard let user = Int(try output.line("user")) else { throw IncompleteAnswer(section: "user") }
        guard let effective = UInt64(try output.line("capabilities"), radix: 16) else {
            throw IncompleteAnswer(section: "capabilities")
        }
        let listing = Listing(try output.lines("sudo"))
        return Value(
            user: user,
            login: login.isEmpty ? nil : login,
            rules: listing.rules + (listing.defaults.contains("!authenticate") ? ["!authenticate"] : []),
            isInputRecorded: listing.defaults.contains("log_input"),
            missingCapabilities: Self.capabilities.filter { effective & (1 << UInt64($0.bit)) == 0 }.map(\.name)
        )
    }

    /// What `sudo -l` says of a user: lines of defaults behind the first heading, a rule a line behind the last one.
    private struct Listing {
        var defaults: [String] = []
        var rules: [String] = []

        init(_ lines: [String]) {
            var isRules = false
            for line in lines {
                if !line.hasPrefix(" ") {
                    isRules =
                        line.hasSuffix("commands on this host:") || line.contains("may run the following commands")
                } else if isRules {
                    rules.append(String(line.drop(while: \.isWhitespace)))
                } else {
                    defaults += line.split(separator: ",").map { String($0.drop(while: \.isWhitespace)) }
                }
            }
        }
    }
}

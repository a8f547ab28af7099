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
        let remedy = Self.command(toWrite: rule, into: "rollbook")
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
        let outputLog = access.outputLog(of: host, in: facts.cluster)
        if let outputLog { warnings.append(outputLog.finding) }
        guard !warnings.isEmpty else { return .ok("sudo makes \(user) root without a prompt") }
        return .warn(warnings.joined(separator: "; "), remedy: outputLog?.remedy)
    }

    /// visudo refuses a file with any other mode.
    static func command(toWrite line: String, into name: String) -> String {
        let file = "/etc/sudoers.d/\(name)"
        return "echo '\(line)' >\(file) && chmod 440 \(file) && visudo -c"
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
        /// Nil stands for false, so that the plans of earlier releases still match.
        var isOutputRecorded: Bool?
        let missingCapabilities: [String]

        /// Nil unless sudo keeps a copy of the secrets that a backup fetches from this host.
        func outputLog(of host: Host, in cluster: Cluster) -> (finding: String, remedy: String)? {
            let hasSecrets = host.has(.master) || cluster.etcdHosts.contains(host)
            guard isOutputRecorded == true, hasSecrets, let login else { return nil }
            return (
                "sudo records what commands print (log_output), so each backup leaves etcd's data and private keys in its log",
                CheckSudo.command(toWrite: "Defaults:\(login) !log_output", into: "zz-rollbook")
                    + (rules.contains { $0.contains(" LOG_OUTPUT:") }
                        ? "; also remove the tag LOG_OUTPUT from the rule for \(login)" : "")
            )
        }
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
            isInputRecorded: listing.isOn("log_input", "log_stdin"),
            isOutputRecorded: listing.isOn("log_output", "log_stdout") ? true : nil,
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
                    // Of the defaults for one command or one target user, only those for root apply.
                    let settings = line.replacing(/^ +Defaults>(root|ALL)\s/, with: "")
                    guard !settings.contains(/^ +Defaults[!>]/) else { continue }
                    defaults += settings.split(separator: ",").map { String($0.drop(while: \.isWhitespace)) }
                }
            }
        }

        /// The tag of the last rule that allows a shell decides, and without one the last default.
        func isOn(_ flag: String, _ partOfIt: String) -> Bool {
            let rule = rules.last { $0.hasSuffix("ALL") || $0.contains("/bin/sh") } ?? ""
            if rule.contains("NO\(flag.uppercased()):") { return false }
            if rule.contains("\(flag.uppercased()):") { return true }
            let last = defaults.last { [flag, partOfIt].contains(String($0.trimmingPrefix("!"))) }
            return last?.hasPrefix("!") == false
        }
    }
}

/// A command for a host: a script that is fixed at compile time, and the values it receives as `$1`, `$2`, ….
///
/// Values never become part of the script's text, so there is nothing to inject into. Secrets are not values: they
/// travel on standard input (`CommandInput`).
package struct RemoteCommand: Sendable, Hashable {
    /// Whose rights the script runs with.
    package enum Privilege: String, Sendable, Hashable, Codable, CaseIterable { case root, login }

    private enum Source: Sendable {
        /// Never copied: a plan for thousands of hosts holds as many commands for each script.
        case fixed(StaticString)
        case joined(String)
    }

    private let source: Source
    package let arguments: [String]
    package let privilege: Privilege
    /// A fixed script that is one of the arguments, and that this one starts.
    private var carried: String?
    /// What a probe batch finds out for this command first; the command prints the same without them.
    private(set) var discoveries: [Discovery] = []

    /// Composes a command.
    ///
    /// - Precondition: no argument contains a NUL byte (inventory and runbook loading refuse them with a location).
    package init(_ script: StaticString, _ arguments: [String] = [], as privilege: Privilege = .root) {
        precondition(arguments.allSatisfy { !$0.utf8.contains(0) }, "a NUL byte cannot travel in an argument")
        source = .fixed(script)
        self.arguments = arguments
        self.privilege = privilege
    }

    /// Joins fixed scripts into one, each with its own arguments: how all facts of a host become one round trip.
    init(joined script: String, _ arguments: [String], as privilege: Privilege, carrying carried: String? = nil) {
        source = .joined(script)
        self.carried = carried
        self.arguments = arguments
        self.privilege = privilege
    }

    package func using(_ discoveries: Discovery...) -> RemoteCommand {
        var command = self
        command.discoveries += discoveries
        return command
    }

    /// How a longer script names this command's values, if `others` come before them.
    func references(after others: Int) -> String { arguments.indices.map { " \"${\(others + $0 + 1)}\"" }.joined() }

    /// The command outside of a batch: it first checks whether the earlier results of its discoveries still hold.
    package func recalling(_ discovered: [Discovery: String]) -> RemoteCommand {
        var prelude = ""
        var values: [String] = []
        for discovery in discoveries {
            guard let earlier = discovered[discovery], !earlier.isEmpty else { continue }
            prelude += discovery.lines(after: values.count)
            values += [earlier] + discovery.command.arguments
        }
        guard !values.isEmpty else { return self }
        return RemoteCommand(joined: prelude + "shift \(values.count)\n" + script, values + arguments, as: privilege)
    }

    /// The same command, in whose script each `timeout SECONDS` allows `factor` times as long.
    ///
    /// A script multiplies other timeouts by `${timeout_factor:-1}`. A shell function and a variable do that, so it reaches
    /// neither a changing operation nor an operator's own script: those start a new shell.
    func allowing(_ factor: Int) -> RemoteCommand {
        guard factor != 1 else { return self }
        let prelude = """
            timeout_factor=\(factor)
            timeout() {
                case $1 in *[!0-9]*) command timeout "$@"; return ;; esac
                timeout_seconds=$(($1 * timeout_factor)); shift
                command timeout "$timeout_seconds" "$@"
            }

            """
        return RemoteCommand(joined: prelude + script, arguments, as: privilege, carrying: carried)
    }

    package var script: String {
        switch source {
        case .fixed(let text): text.description
        case .joined(let text): text
        }
    }

    /// All of Rollbook's own text that the command runs.
    var scripts: [String] { [script] + (carried.map { [$0] } ?? []) }

    package static func == (left: Self, right: Self) -> Bool {
        left.arguments == right.arguments && left.privilege == right.privilege && left.hasScript(of: right)
    }

    /// Every read of a fact compares its command, so the text is not compared with itself.
    private func hasScript(of other: Self) -> Bool {
        if case (.fixed(let own), .fixed(let theirs)) = (source, other.source), own.isSameLiteral(as: theirs) {
            return true
        }
        return script == other.script
    }

    /// The length stands for the script, which may have tens of kilobytes.
    package func hash(into hasher: inout Hasher) {
        hasher.combine(arguments)
        switch source {
        case .fixed(let text): hasher.combine(text.utf8CodeUnitCount)
        case .joined(let text): hasher.combine(text.utf8.count)
        }
    }

    /// What an operator may paste into a root shell on the host to do the same.
    package var preview: String {
        (["sh", "-c", quotedForShell(script), "rollbook"] + arguments.map(quotedForShell)).joined(separator: " ")
    }
}

extension StaticString {
    fileprivate func isSameLiteral(as other: StaticString) -> Bool {
        guard hasPointerRepresentation, other.hasPointerRepresentation else { return false }
        return unsafe utf8Start == other.utf8Start && utf8CodeUnitCount == other.utf8CodeUnitCount
    }
}

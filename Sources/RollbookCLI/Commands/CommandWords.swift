import ArgumentParser
import ClusterModel

/// A command line, as the names of commands and what follows them.
///
/// The parser answers `--version` and `--help` at any position, with exit code 0. A script must not mistake that for success.
struct CommandWords {
    private let commands: [String]
    private let rest: [String]

    init(_ arguments: [String]) {
        var command: any ParsableCommand.Type = RootCommand.self
        var commands: [String] = []
        var rest: [String] = []
        for word in arguments {
            if let next = command.configuration.subcommands.first(where: { $0.configuration.commandName == word }) {
                command = next
                commands.append(word)
            } else {
                rest.append(word)
            }
        }
        (self.commands, self.rest) = (commands, rest)
    }

    /// Whether the parser answers this option, in every command.
    static func isBuiltIn(_ word: String) -> Bool {
        ["--help", "--help-hidden", "--experimental-dump-help"].contains(word)
    }

    /// Also among joined short options, as in `-qy`.
    static func isYes(_ word: String) -> Bool { word == "--yes" || word.wholeMatch(of: /-[a-z]*y[a-z]*/) != nil }

    /// Why the parser's own answer is an error here; nil if the operator has asked for just that answer.
    var refusalOfEarlyExit: OperatorMessage? {
        let command = (["rollbook"] + commands).joined(separator: " ")
        if rest.isEmpty { return refusal(at: command, "a subcommand is missing", next: "\(command) --help") }
        if rest == ["--version"] || rest == ["--experimental-dump-help"] { return nil }
        if rest.contains(where: { $0.hasPrefix("--version") }) {
            return refusal(at: "--version", "here it only prints the version of Rollbook", next: "\(command) --help")
        }
        guard !asksForHelp else { return nil }
        // The parser also finds an -h in `-host`, `-h=NAME` and `-yh`.
        return refusal(
            at: rest.first { $0.hasPrefix("--help") || $0.prefixMatch(of: /-[a-z]*h/) != nil } ?? command,
            "it only prints the help",
            next: "leave it out; a host is named with --on or --host"
        )
    }

    private var asksForHelp: Bool {
        if rest.first == "help" { return true }
        guard let place = rest.firstIndex(where: ["-h", "-help", "--help", "--help-hidden"].contains) else {
            return false
        }
        let hasValue = rest.dropFirst(place + 1).first?.hasPrefix("-") == false
        return !hasValue && !rest.contains(where: Self.isYes)
    }

    private func refusal(at place: String, _ event: String, next: String) -> OperatorMessage {
        OperatorMessage(.usage, at: place, event, state: "Nothing was done", next: next)
    }
}

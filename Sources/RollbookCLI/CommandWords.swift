import ArgumentParser
import ClusterModel

/// A command line, as the names of commands and what follows them.
///
/// The parser answers `--version` and `--help` wherever they stand, with exit code 0. A script must not take that for work done.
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

    /// Why the parser's own answer is an error here; nil if the operator has asked for just that answer.
    var refusalOfEarlyExit: OperatorMessage? {
        let command = (["rollbook"] + commands).joined(separator: " ")
        if rest.isEmpty { return refusal(at: command, "a subcommand is missing", next: "\(command) --help") }
        if rest == ["--version"] || rest == ["--experimental-dump-help"]
            || rest[0].hasPrefix("--generate-completion-script")
        {
            return nil
        }
        if let place = rest.firstIndex(where: { $0.hasPrefix("--version") }) {
            let value = (rest[place].split(separator: "=").dropFirst().map(String.init) + rest.dropFirst(place + 1))
                .first
            let input =
                "for a runbook's input, write --set version=\(value?.hasPrefix("-") == false ? value ?? "" : "VERSION")"
            let takesInputs = ["plan", "run", "schedule"].contains(commands.first)
            return refusal(
                at: "--version",
                "it only prints the version of Rollbook",
                next: takesInputs ? input : "leave it out"
            )
        }
        guard !asksForHelp else { return nil }
        // The parser also finds an -h in `-host`, `-h=NAME` and `-yh`.
        return refusal(
            at: rest.first { $0.hasPrefix("--help") || $0.prefixMatch(of: /-[a-z]*h/) != nil } ?? command,
            "it only prints the help",
            next: "leave it out; a host is named with --on or --set host=NAME"
        )
    }

    private var asksForHelp: Bool {
        if rest.first == "help" { return true }
        guard let place = rest.firstIndex(where: ["-h", "-help", "--help", "--help-hidden"].contains) else {
            return false
        }
        let hasValue = rest.dropFirst(place + 1).first?.hasPrefix("-") == false
        return !hasValue && !rest.contains("--yes") && !rest.contains("-y")
    }

    private func refusal(at place: String, _ event: String, next: String) -> OperatorMessage {
        OperatorMessage(.usage, at: place, event, state: "Nothing was done", next: next)
    }
}

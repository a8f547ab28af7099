import ArgumentParser
import ClusterModel
import ShippedRunbooks

/// A command line of `plan`, `run` or `schedule`, with the runbook's own flags told apart from the command's options.
///
/// The runbook is not read here: a scheduled run must report a runbook that does not load, and it can do that only later.
struct RunbookLine {
    static let commands: [any ParsableCommand.Type] = [PlanCommand.self, RunCommand.self, ScheduleCommand.self]
    private static let helpFlags = ["--help", "-h"]

    private let command: String
    /// The command's own options with their values.
    private var options: [String] = []
    private var positionals: [String] = []
    private var flags: [(name: String, value: String?)] = []

    /// Nil for another command.
    init?(_ arguments: [String]) throws(OperatorMessage) {
        guard let type = Self.commands.first(where: { $0.configuration.commandName == arguments.first }) else {
            return nil
        }
        command = arguments[0]
        let description = try CommandDescription.of(type)
        var rest = arguments.dropFirst()
        var withSeparateValue: [Int] = []
        while let word = rest.popFirst() {
            let name = word.prefix { $0 != "=" }
            if word == "--" {
                positionals += rest
                rest = []
            } else if let option = description.option(spelled: name) {
                options += [word] + (option.takesValue && name == word ? [rest.popFirst()].compactMap(\.self) : [])
            } else if !word.hasPrefix("-") {
                positionals.append(word)
            } else if !word.hasPrefix("--") || CommandWords.isBuiltIn(word) {
                // Short options may be joined, as in `-yi FILE`.
                let takesValue =
                    !word.hasPrefix("--") && description.option(spelled: "-" + word.suffix(1))?.takesValue == true
                options += [word] + (takesValue ? [rest.popFirst()].compactMap(\.self) : [])
            } else if name != word {
                flags.append((String(name.dropFirst(2)), String(word.dropFirst(name.count + 1))))
            } else {
                let hasValue = rest.first.map { !$0.hasPrefix("-") || Int($0) != nil } ?? false
                if hasValue { withSeparateValue.append(flags.count) }
                flags.append((String(word.dropFirst(2)), hasValue ? rest.popFirst() : nil))
            }
        }
        // In `run --fix preflight`, what looked like a value is the runbook.
        let shipped = withSeparateValue.first { ShippedRunbooks.all[flags[$0].value ?? ""] != nil }
        if positionals.isEmpty, let index = shipped ?? withSeparateValue.last, let name = flags[index].value {
            positionals = [name]
            flags[index].value = nil
        }
    }

    /// Nil unless the line names exactly one.
    var runbook: String? { positionals.count == 1 ? positionals[0] : nil }

    /// With `--yes`, the line asks for work, and so must not end with 0 after a help text.
    var asksForHelp: Bool {
        options.contains(where: Self.helpFlags.contains) && !options.contains(where: CommandWords.isYes)
    }

    /// The same line for the argument parser; nil if it can take the line as it is.
    var forParser: [String]? {
        guard !flags.isEmpty, !positionals.isEmpty else { return nil }
        let carried = flags.map { "--\(InputOptions.carrier)=\($0.name)\($0.value.map { "=\($0)" } ?? "")" }
        return [command] + carried + positionals + options
    }
}

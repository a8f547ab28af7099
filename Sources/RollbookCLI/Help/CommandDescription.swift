import ArgumentParser
import ClusterModel
import FoundationEssentials

/// A command as the argument parser describes it: what manual pages, the reference and completion are made of.
///
/// Source: the JSON of `--experimental-dump-help` of swift-argument-parser, serialization version 0.
struct CommandDescription: Decodable {
    struct Argument: Decodable {
        struct Name: Decodable {
            let kind: String
            let name: String

            var spelled: String { kind == "long" ? "--\(name)" : "-\(name)" }
        }

        let kind: String
        let shouldDisplay: Bool?
        let isOptional: Bool?
        let isRepeating: Bool?
        let names: [Name]?
        let preferredName: Name?
        let valueName: String?
        let defaultValue: String?
        let allValues: [String]?
        let abstract: String?
        let discussion: String?

        var takesValue: Bool { kind == "option" }

        /// What it is for, with its values and its default.
        var explanation: String {
            var text = abstract ?? discussion ?? ""
            if let values = allValues, !values.allSatisfy({ text.contains($0) }) {
                text += " One of \(values.joined(separator: ", "))."
            }
            if let defaultValue, kind != "flag" { text += " By default \(defaultValue)." }
            return text
        }
    }

    let commandName: String
    let abstract: String?
    let discussion: String?
    let shouldDisplay: Bool?
    let arguments: [Argument]?
    let subcommands: [CommandDescription]?

    static func of(_ command: any ParsableCommand.Type) throws(OperatorMessage) -> CommandDescription {
        struct Dump: Decodable { let command: CommandDescription }
        do { return try JSONDecoder().decode(Dump.self, from: Data(command._dumpHelp().utf8)).command } catch {
            throw OperatorMessage(.fault, "the argument parser describes itself in another form: \(error)")
        }
    }

    /// The option or flag that is written as `word`.
    func option(spelled word: some StringProtocol) -> Argument? {
        shownArguments.first { $0.names?.contains { $0.spelled == word } == true }
    }

    /// Arguments that are shown, without the `--help` and `--version` of every command.
    var shownArguments: [Argument] {
        (arguments ?? []).filter { $0.shouldDisplay ?? true && $0.valueName != "help" && $0.valueName != "version" }
    }

    var shownSubcommands: [CommandDescription] {
        (subcommands ?? []).filter { $0.shouldDisplay ?? true && $0.commandName != "help" }
    }
}

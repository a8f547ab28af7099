import ArgumentParser
import ClusterModel
import ClusterSteps
import RunEngine

struct RunbooksCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "runbooks",
        abstract: "List, show and check runbooks.",
        subcommands: [RunbooksListCommand.self, RunbooksShowCommand.self, RunbooksCheckCommand.self],
        defaultSubcommand: RunbooksListCommand.self
    )
}

struct RunbooksListCommand: ParsableCommand {
    static let configuration = CommandConfiguration(commandName: "list", abstract: "List the available runbooks.")

    @OptionGroup var state: StateOptions

    func run() throws {
        let source = RunbookSource(try Surroundings.current(), registry: .shipped)
        var entries: [RunbookSource.Entry] = []
        var failure: CommandEnding?
        for name in source.names {
            // One file with a mistake must not hide the other runbooks in an emergency.
            do { entries.append(try source.find(name)) } catch let ending as CommandEnding { failure = ending }
        }
        if state.format == .json {
            try JSONAnswer.print(.object(["v": .integer(1), "runbooks": .array(entries.map(json))]))
        } else {
            var runbooks = entries.map(\.runbook)
            // A file is found by its own name, whatever its first lines say.
            for index in runbooks.indices { runbooks[index].name = entries[index].name }
            let files = entries.reduce(into: [String: String]()) { $0[$1.name] = $1.ownPath }
            Terminal.answer(HelpText.list(runbooks, files: files))
        }
        if let failure { throw failure }
    }

    private func json(of entry: RunbookSource.Entry) -> JSONValue {
        .object([
            "name": .string(entry.name), "from": .string(entry.path ?? "built in"),
            "summary": .string(entry.runbook.summary), "digest": .string(entry.runbook.digest),
            "group": entry.runbook.help.group.map(JSONValue.string) ?? .null,
        ])
    }
}

struct RunbooksShowCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "show",
        abstract: "Show a runbook's help and stages."
    )

    @Argument(help: "Runbook name, or a YAML file.") var name: String
    @Flag(help: "Print the YAML, for example to start your own from it.") var source = false
    @OptionGroup var state: StateOptions

    func run() throws {
        let entry = try RunbookSource(try Surroundings.current(), registry: .shipped).find(name)
        if source { return try Terminal.machineAnswer(String(decoding: entry.bytes, as: UTF8.self)) }
        let runbook = entry.runbook
        if state.format == .json { return try JSONAnswer.print(json(of: runbook)) }
        Terminal.answer(
            HelpText.text(of: RunbookPage(runbook, calledAs: name.asShellWord), isBuiltIn: entry.path == nil)
        )
        var lines = ["", "Stages (\(entry.path ?? "built in")):"]
        for (index, stage) in runbook.stages.enumerated() {
            lines.append("\(index + 1). \(stage.name)  on \(stage.selector)")
            if let include = stage.include { lines.append("   include \(include)") }
            lines += stage.require.map { "   require \($0.kind)" } + stage.steps.map { "   \($0.kind)" }
            lines += stage.gates.map { "   gate    \($0.kind)" }
        }
        Terminal.answer(lines.map(\.escapedForTerminal).joined(separator: "\n"))
    }

    private func json(of input: RunbookInput) -> JSONValue {
        .object([
            "name": .string(input.name), "usage": .string(input.usage), "type": .string(input.typeWord),
            "flag": RunbookInput.reservedFlags.contains(input.flag) ? .null : .string("--\(input.flag)"),
            "required": .bool(input.isRequired), "default": text(input.defaultValue), "summary": text(input.summary),
        ])
    }

    private func text(_ value: String?) -> JSONValue { value.map(JSONValue.string) ?? .null }

    private func json(of runbook: Runbook) -> JSONValue {
        .object([
            "v": .integer(1), "name": .string(runbook.name), "summary": .string(runbook.summary),
            "digest": .string(runbook.digest), "inputs": .array(runbook.inputs.map(json)),
            "group": text(runbook.help.group), "useWhen": text(runbook.help.useWhen),
            "impact": text(runbook.help.impact),
            "examples": .array(runbook.help.examples.map { .string($0.flags) }),
            "stages": .array(
                runbook.stages.map { stage in
                    .object([
                        "name": .string(stage.name), "on": .string(stage.selector),
                        "require": .array(stage.require.map { .string($0.kind) }),
                        "steps": .array(stage.steps.map { .string($0.kind) }),
                    ])
                }
            ),
        ])
    }
}

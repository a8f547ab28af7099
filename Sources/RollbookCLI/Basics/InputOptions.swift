import ArgumentParser
import ClusterModel
import RunEngine

/// The values of a runbook's inputs, as a command line gives them.
struct GivenInputs: Sendable {
    var values: [String: String] = [:]
    /// The flags that were typed, by the names of their inputs.
    var flags: [String: String] = [:]
}

/// `--set name=value`, and the flags of a runbook's inputs.
struct InputOptions: ParsableArguments {
    /// The parser cannot know a runbook's flags, so `RunbookLine` hands them over as values of this option.
    static let carrier = "runbook-flag"

    @Option(
        name: .customLong("set"),
        help: ArgumentHelp("Set an input of the runbook by its name; may be repeated.", valueName: "name=value")
    )
    var assignments: [String] = []

    /// Each is `flag` or `flag=value`.
    @Option(name: .customLong(carrier), help: .private) var flags: [String] = []

    var isEmpty: Bool { assignments.isEmpty && flags.isEmpty }

    func given(to runbook: Runbook) throws(OperatorMessage) -> GivenInputs {
        var given = GivenInputs(values: try assigned(assignments, "--set"))
        for word in flags {
            let flag = String(word.prefix { $0 != "=" })
            let written = flag == word ? nil : String(word.dropFirst(flag.count + 1))
            let (input, value) = try Self.input(flag, written, of: runbook)
            if input.isList, given.flags[input.name] != nil {
                given.values[input.name, default: ""] += "," + value
                continue
            }
            guard given.values[input.name] == nil else {
                throw OperatorMessage(.usage, at: "--\(flag)", "this input is given twice", next: "give it once")
            }
            (given.values[input.name], given.flags[input.name]) = (value, "--\(flag)")
        }
        return given
    }

    private static func input(
        _ flag: String,
        _ value: String?,
        of runbook: Runbook
    ) throws(OperatorMessage) -> (RunbookInput, String) {
        if let input = runbook.acceptedInputs.first(where: { $0.flags.contains(flag) }) {
            guard let value = value ?? (input.type == .boolean ? "true" : nil) else {
                throw OperatorMessage(.usage, at: "--\(flag)", "this flag needs a value", next: "write \(input.usage)")
            }
            return (input, value)
        }
        let negated = runbook.acceptedInputs.first { $0.type == .boolean && $0.flags.contains { "no-\($0)" == flag } }
        guard let negated else { throw unknown(flag, in: runbook) }
        guard value == nil else { throw OperatorMessage(.usage, at: "--\(flag)", "this flag takes no value") }
        return (negated, "false")
    }

    private static func unknown(_ flag: String, in runbook: Runbook) -> OperatorMessage {
        let known = runbook.acceptedInputs.map(\.flag) + RunbookInput.reservedFlags.sorted()
        let event =
            RunbookInput.reservedFlags.contains(flag)
            ? "this command has no such option"
            : "\(runbook.name) has no such flag"
                + (nearest(to: flag, among: known).map { "; did you mean '--\($0)'?" } ?? "")
        return OperatorMessage(
            .usage,
            at: "--\(flag)",
            event,
            state: "Nothing was contacted",
            next: "rollbook run \(runbook.name) --help"
        )
    }
}

import ArgumentParser
import ClusterModel
import RunEngine

/// The forms in which a command can print its answer.
protocol AnswerFormat: ExpressibleByArgument, CaseIterable, Sendable {
    static var text: Self { get }
    static var names: String { get }
}

/// The formats that most commands support.
enum OutputFormat: String, AnswerFormat {
    case text, json

    static let names = "text or json"
}

typealias ClusterOptions = ClusterOptionsWith<OutputFormat>
typealias StateOptions = StateOptionsWith<OutputFormat>

/// Options of commands that need a cluster.
struct ClusterOptionsWith<Format: AnswerFormat>: ParsableArguments {
    @Option(
        name: [.customShort("i"), .long],
        help: "Inventory file (else $ROLLBOOK_INVENTORY, ./Inventory or /etc/rollbook/inventory)."
    )
    var inventory: String?

    @OptionGroup var state: StateOptionsWith<Format>

    @Option(help: "Hosts at the same time (1 to 256).")
    var parallel: Int = 32

    func validate() throws {
        guard (1...256).contains(parallel) else { throw ValidationError("--parallel takes a number from 1 to 256") }
    }
}

/// Where runs and backups are kept, and how to answer.
struct StateOptionsWith<Format: AnswerFormat>: ParsableArguments {
    @Option(help: "Folder of runs, locks and backups (else $ROLLBOOK_STATE_DIR, /var/lib/rollbook for root).")
    var stateDir: String?

    @Option(help: ArgumentHelp("Output format: \(Format.names)."))
    var format: Format = .text

    @Flag(name: .shortAndLong, help: "Print only the result and problems.")
    var quiet = false

    @Flag(name: .shortAndLong, help: "Print more details, including what needs nothing done.")
    var verbose = false
}

/// `--answer name=yes`, repeatable: questions of `confirm` steps answered beforehand.
struct AnswerOptions: ParsableArguments {
    @Option(
        name: .customLong("answer"),
        help: ArgumentHelp("Answer a question of the runbook in advance; may be repeated.", valueName: "name=yes")
    )
    var assignments: [String] = []

    func answers() throws -> [String: Bool] {
        try assigned(assignments, "--answer").mapValues { value in
            guard value == "yes" || value == "no" else {
                throw OperatorMessage(.usage, at: "--answer", "'\(value)' is neither yes nor no")
            }
            return value == "yes"
        }
    }
}

/// `name=value` of a repeatable option.
func assigned(_ assignments: [String], _ option: String) throws(OperatorMessage) -> [String: String] {
    var values: [String: String] = [:]
    for text in assignments {
        guard let equals = text.firstIndex(of: "="), equals != text.startIndex else {
            throw OperatorMessage(.usage, at: "\(option) \(text)", "it has no '='", next: "write \(option) name=value")
        }
        let name = String(text[..<equals])
        guard values[name] == nil else { throw OperatorMessage(.usage, at: "\(option) \(name)", "it is given twice") }
        values[name] = String(text[text.index(after: equals)...])
    }
    return values
}

/// Which of a runbook's hosts take part.
struct ScopeOptions: ParsableArguments {
    @Option(
        name: .customLong("on"),
        help: ArgumentHelp("Only these of the runbook's hosts; may be repeated.", valueName: "selector")
    )
    var selectors: [String] = []

    /// All selectors as one; nil when none is given.
    var on: String? { selectors.isEmpty ? nil : selectors.joined(separator: ":") }

    @Option(
        help: ArgumentHelp(
            "Exclude a host, for example because it is down; recorded in the plan; may be repeated.",
            valueName: "host"
        )
    )
    var without: [String] = []

    func left(of cluster: Cluster) throws(OperatorMessage) -> [HostName] {
        var names: [HostName] = []
        for text in without {
            guard let host = cluster.host(called: text) else {
                let hint =
                    nearest(to: text, among: cluster.hosts.map(\.name.text)).map { "; did you mean '\($0)'?" } ?? ""
                throw OperatorMessage(
                    .usage,
                    at: "--without \(text)",
                    "the inventory has no such host\(hint)",
                    next: "rollbook inventory show"
                )
            }
            names.append(host.name)
        }
        return names
    }
}

/// The option for an operator who knows that another admin machine is permanently gone.
struct OwnershipOptions: ParsableArguments {
    @Flag(help: "Take over hosts still owned by an admin machine that is permanently gone.")
    var takeOver = false
}

/// Selects a runbook's checks: the steps whose kind starts with `preflight.`, named without that prefix.
struct CheckOptions: ParsableArguments {
    @Option(help: ArgumentHelp("Only these checks, such as swap; may be repeated.", valueName: "check"))
    var only: [String] = []
    @Option(help: ArgumentHelp("Skip these checks; may be repeated.", valueName: "check"))
    var skip: [String] = []

    private static let prefix = "preflight."

    /// The step kinds of a runbook that `--only` and `--skip` exclude.
    func skipped(of kinds: Set<String>) throws(OperatorMessage) -> Set<String> {
        let kinds = kinds.filter { $0.hasPrefix(Self.prefix) }
        var result = Set<String>()
        if !only.isEmpty { result = kinds.subtracting(try named(only, "--only", kinds)) }
        return result.union(try named(skip, "--skip", kinds))
    }

    private func named(_ names: [String], _ option: String, _ kinds: Set<String>) throws(OperatorMessage) -> Set<String>
    {
        var found = Set<String>()
        for name in names {
            let kind = name.hasPrefix(Self.prefix) ? name : Self.prefix + name
            guard kinds.contains(kind) else {
                let known = kinds.map { String($0.dropFirst(Self.prefix.count)) }.sorted()
                let hint = nearest(to: name, among: known).map { "; did you mean '\($0)'?" } ?? ""
                let list = known.isEmpty ? "it has none" : "it has \(known.joined(separator: ", "))"
                throw OperatorMessage(.usage, at: "\(option) \(name)", "the runbook has no such check (\(list))\(hint)")
            }
            found.insert(kind)
        }
        return found
    }
}

/// Reads the value of `--max-age`.
func parseMaxAge(_ text: String) throws -> Duration {
    guard let limit = parseDuration(text) else {
        throw OperatorMessage(.usage, at: "--max-age \(text)", "is not a valid duration", next: "write 26h, 90m or 2d")
    }
    return limit
}

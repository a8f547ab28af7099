import ClusterModel
import RunEngine

/// The help of one runbook, before it is laid out for a terminal, a manual page or the reference.
struct RunbookPage {
    struct Item {
        /// A flag, a command or an exit code that the text explains; nil for a paragraph.
        var term: String?
        let text: String
    }

    struct Section {
        enum Style { case paragraphs, list, definitions, commands }

        let title: String
        let style: Style
        let items: [Item]
    }

    let runbook: Runbook
    /// What selects the runbook on a command line: its name, or its file.
    private let name: String

    init(_ runbook: Runbook, calledAs name: String? = nil) {
        self.runbook = runbook
        self.name = name ?? runbook.name
    }

    var usage: String {
        (["rollbook run", name] + runbook.inputs.filter(\.isRequired).map(\.usage) + ["[FLAGS]"]).joined(separator: " ")
    }

    /// Those that the runbook has something for; what decides whether to run it comes first.
    var sections: [Section] {
        let help = runbook.help
        let alternatives = help.instead.map { Item(term: $0.runbook, text: "If \($0.condition).") }
        let examples = help.examples.map { example in
            Item(
                term: "rollbook run \(name)\(example.flags.isEmpty ? "" : " ")\(example.flags)",
                text: example.purpose ?? ""
            )
        }
        let failures = help.failures.map { failure in
            Item(
                term: "exit " + failure.codes.map(String.init).joined(separator: ", "),
                text: "\(failure.cause) \(failure.fix)"
            )
        }
        let all = [
            paragraph("Use when", help.useWhen),
            paragraph("Impact", help.impact),
            Section(title: "Use instead", style: .definitions, items: alternatives),
            Section(title: "Examples", style: .commands, items: examples),
            Section(title: "Flags", style: .definitions, items: runbook.acceptedInputs.map(Self.item)),
            paragraph("What it does", help.description),
            Section(title: "Before you start", style: .list, items: help.prerequisites.map { Item(text: $0) }),
            Section(title: "Needs", style: .list, items: runbook.needs.map { Item(text: $0.summary) }),
            Section(title: "Gates", style: .list, items: gates),
            Section(title: "If it stops", style: .definitions, items: failures),
            paragraph("Rollback", help.rollback),
        ]
        return all.filter { !$0.items.isEmpty }
    }

    private func paragraph(_ title: String, _ text: String?) -> Section {
        Section(title: title, style: .paragraphs, items: text.map { [Item(text: $0)] } ?? [])
    }

    /// From the stages, so that none can be forgotten.
    private var gates: [Item] {
        let lists = [("Requires", runbook.stages.flatMap(\.require)), ("Waits for", runbook.stages.flatMap(\.gates))]
        return lists.filter { !$0.1.isEmpty }.map { verb, calls in
            Item(text: "\(verb) \(calls.map { "`\($0.kind)`" }.uniqued.joined(separator: ", ")).")
        }
    }

    private static func item(_ input: RunbookInput) -> Item {
        var sentences = [input.summary.map { $0.hasSuffix(".") ? $0 : $0 + "." }].compactMap(\.self)
        if case .items(let words) = input.form { sentences.append("Values: \(words.joined(separator: ", ")).") }
        if input.isRequired {
            sentences.append("Required.")
        } else if let value = input.defaultValue, !value.isEmpty, input.type != .boolean {
            sentences.append("Default: \(value).")
        }
        return Item(term: input.usage, text: sentences.joined(separator: " "))
    }
}

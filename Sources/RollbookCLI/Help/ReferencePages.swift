import ClusterModel
import ClusterSteps
import RunEngine

/// The generated pages of the manual, in Markdown; a test keeps the files in Docs equal to them.
enum ReferencePages {
    private static let origin =
        "This page is generated. To change it, see [Contributing](../CONTRIBUTING.md#recorded-results)."

    static func page(of runbooks: [Runbook]) -> String {
        let groups = RunbookGroup.all(of: runbooks)
        var blocks = ["# Runbooks", "`rollbook run NAME --help` prints the same text. \(origin)"]
        for group in groups {
            let rows = group.runbooks.map { ["[`\($0.name)`](#\($0.name))", $0.summary] }
            blocks.append(table([group.title, ""], rows))
        }
        for runbook in groups.flatMap(\.runbooks) {
            blocks += ["## \(runbook.name)", runbook.summary] + RunbookPage(runbook).sections.map(block)
            guard let page = runbook.help.seeAlso else { continue }
            blocks.append("More: [\(page)](../\(page))")
        }
        return blocks.joined(separator: "\n\n") + "\n"
    }

    static func page(ofNeeds all: [(runbook: String, needs: [ClusterNeed])]) -> String {
        func names(_ runbooks: [(runbook: String, needs: [ClusterNeed])]) -> String {
            runbooks.map { "`\($0.runbook)`" }.joined(separator: ", ")
        }
        let rows = ClusterNeed.allCases.map { need in
            let installers = Installer.allCases.filter { $0.conflicts(with: need) }.map(\.rawValue)
            let runbooks = names(all.filter { $0.needs.contains(need) })
            return ["`\(need.rawValue)`", need.summary, installers.joined(separator: ", "), runbooks]
        }
        let blocks = [
            "# What each runbook needs",
            "`rollbook describe` applies this table to [your cluster](OtherClusters.md). \(origin)",
            table(["need", "meaning", "refused on", "runbooks"], rows),
            "These runbooks declare no need: \(names(all.filter(\.needs.isEmpty))).",
        ]
        return blocks.joined(separator: "\n\n") + "\n"
    }

    static func page(of program: CommandDescription) -> String {
        let blocks = ["# Commands", "`rollbook COMMAND --help` prints the same text. \(origin)"]
        return (blocks + program.shownSubcommands.flatMap { self.blocks(of: $0, after: "") }).joined(separator: "\n\n")
            + "\n"
    }

    private static func blocks(of command: CommandDescription, after parents: String) -> [String] {
        let name = parents + command.commandName
        guard command.shownSubcommands.isEmpty else {
            return command.shownSubcommands.flatMap { blocks(of: $0, after: name + " ") }
        }
        let rows = command.shownArguments.map { argument in
            let value = argument.kind == "flag" ? [] : [(argument.valueName ?? "value").uppercased()]
            let names = (argument.names ?? []).map(\.spelled).joined(separator: ", ")
            return ["`\(([names] + value).filter { !$0.isEmpty }.joined(separator: " "))`", argument.explanation]
        }
        let texts = [command.abstract, command.discussion].compactMap(\.self).filter { !$0.isEmpty }
        return ["## \(name)"] + texts + (rows.isEmpty ? [] : [table(["argument", ""], rows)])
    }

    private static func block(_ section: RunbookPage.Section) -> String {
        switch section.style {
        case .paragraphs: "**\(section.title):** " + section.items.map(\.text).joined(separator: "\n\n")
        case .list: "**\(section.title):**\n\n" + section.items.map { "* \($0.text)" }.joined(separator: "\n")
        case .definitions: table([section.title, ""], section.items.map { ["`\($0.term ?? "")`", $0.text] })
        case .commands:
            section.items.map { ($0.text.isEmpty ? "" : "    # \($0.text)\n") + "    \($0.term ?? "")" }.joined(
                separator: "\n"
            )
        }
    }

    private static func table(_ head: [String], _ rows: [[String]]) -> String {
        let lines = ([head, head.map { _ in "---" }] + rows).map { cells in
            "| " + cells.map { $0.replacing("|", with: "\\|").replacing("\n", with: " ") }.joined(separator: " | ")
                + " |"
        }
        return lines.joined(separator: "\n")
    }
}

import ClusterModel
import RunEngine

/// Help for a terminal.
enum HelpText {
    private static let width = 100
    /// A longer term has its text on the next line.
    private static let widestTerm = 30

    /// `rollbook --help`: one screen of 80 columns and 24 lines.
    static let overview = """
        Rollbook operates highly available Kubernetes clusters over SSH.

        Back up   rollbook run nightly-backup
        Upgrade   rollbook run rolling-upgrade --version 1.34
        Recover   rollbook health      It prints the command that repairs the cluster.

        Runbooks  runbooks             List all tasks, or check a runbook of your own
                  plan                 Show what a runbook would do, and change nothing
                  run, apply           Execute a runbook, or a saved plan
                  schedule             Print a systemd timer or a cron line
        Runs      runs, show, journal  List runs, show one, verify their records
                  resume, abandon      Continue a stopped run, or roll it back
                  resolve              Record the result of a step that is unknown
        Backups   backups              List, verify, read and fetch backups
        Cluster   health, advise       Show what is down; review design and security
                  bundle, facts        Collect logs; read facts of hosts
                  describe             Show how it is built, and which runbooks fit
                  monitoring           Print the configuration for Prometheus
                  hosts, kubeconfig    Trust host keys; get a short-lived kubeconfig
        Setup     init, inventory      Write an inventory; check or import one
                  schema, version      Print a JSON Schema; show versions

        Help for a task or a command: rollbook run NAME --help, rollbook COMMAND --help
        """

    /// `rollbook runbooks`; `files` has the paths of those that are not built in, by name.
    static func list(_ runbooks: [Runbook], files: [String: String]) -> String {
        let column = min(widestTerm, runbooks.map(\.name.count).max() ?? 0)
        let groups = RunbookGroup.all(of: runbooks).map { group in
            let rows = group.runbooks.flatMap { runbook in
                definition(runbook.name, runbook.summary + (files[runbook.name].map { " (\($0))" } ?? ""), column)
            }
            return [group.title.escapedOnOneLine] + rows
        }
        return blocks(groups + [["Help for one of them: rollbook run NAME --help"]])
    }

    /// `rollbook run NAME --help`.
    static func text(of page: RunbookPage, isBuiltIn: Bool) -> String {
        let head = wrapped("\(page.runbook.name): \(page.runbook.summary)", indent: 0)
        let sections = page.sections.map { [$0.title + ":"] + lines(of: $0) }
        let more = page.runbook.help.seeAlso.map { [isBuiltIn ? place(ofPage: $0) : "More: \($0)"] } ?? []
        let foot =
            ["Add --dry-run to see the plan and change nothing. Flags of all runbooks: rollbook run --help"] + more
        return blocks([head, ["Usage: \(page.usage)"]] + sections + [foot])
    }

    /// The packages and the archive have the pages of `Docs` without that folder.
    private static func place(ofPage page: String) -> String {
        "More: /usr/share/doc/rollbook/\(page.trimmingPrefix("Docs/")), or share/doc/rollbook in the archive"
    }

    private static func lines(of section: RunbookPage.Section) -> [String] {
        let column = section.items.compactMap(\.term?.count).filter { $0 <= widestTerm }.max() ?? 0
        return section.items.flatMap { item -> [String] in
            switch section.style {
            case .paragraphs: wrapped(item.text, indent: 2)
            case .list: wrapped(item.text, indent: 4, after: "  - ")
            case .definitions: definition(item.term ?? "", item.text, column)
            // A command stays on one line, so that it can be copied.
            case .commands: (item.text.isEmpty ? [] : ["  # \(item.text)"]) + ["  \(item.term ?? "")"]
            }
        }
    }

    private static func definition(_ term: String, _ text: String, _ column: Int) -> [String] {
        guard term.count <= column, !text.isEmpty else { return ["  " + term] + wrapped(text, indent: column + 4) }
        return wrapped(
            text,
            indent: column + 4,
            after: "  " + term + String(repeating: " ", count: column + 2 - term.count)
        )
    }

    /// Lines of at most `width` columns; the first one starts with `start` in place of the indent.
    private static func wrapped(_ text: String, indent: Int, after start: String? = nil) -> [String] {
        var lines: [String] = []
        for paragraph in text.split(separator: "\n") {
            var line = ""
            for word in paragraph.split(separator: " ") {
                if !line.isEmpty, indent + line.count + 1 + word.count > width {
                    lines.append(line)
                    line = ""
                }
                line += (line.isEmpty ? "" : " ") + word
            }
            lines.append(line)
        }
        let margin = String(repeating: " ", count: indent)
        return lines.enumerated().map { ($0 == 0 ? start ?? margin : margin) + $1 }
    }

    private static func blocks(_ all: [[String]]) -> String {
        all.map { $0.joined(separator: "\n") }.joined(separator: "\n\n")
    }
}

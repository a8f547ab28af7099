import ClusterModel
import RunEngine

/// A manual page in the format of man(7), made from the argument parser's description of the commands.
struct ManualPage {
    let name: String
    let text: String

    /// The page of the program, and one for each of its commands and runbooks.
    static func all(of program: CommandDescription, runbooks: [Runbook]) -> [ManualPage] {
        let commands = program.shownSubcommands
        return [root(program, commands, runbooks)] + commands.map { page(of: $0, in: program, commands) }
            + runbooks.map(page)
    }

    // MARK: Pages

    private static func root(
        _ program: CommandDescription,
        _ commands: [CommandDescription],
        _ runbooks: [Runbook]
    ) -> ManualPage {
        var page = Roff(title: program.commandName)
        page.section("NAME")
        page.line("\(program.commandName) \\- \(Roff.text(displayName(program.abstract)))")
        page.section("SYNOPSIS")
        page.synopsis([program.commandName], rest: "command [options]")
        page.section("DESCRIPTION")
        page.paragraph(program.discussion ?? "")
        page.paragraph(
            "Results go to standard output, progress and messages to standard error. Without a terminal, it never asks questions."
        )
        page.section("COMMANDS")
        for command in commands {
            page.tagged(
                "\\fB\(Roff.text("\(program.commandName)-\(command.commandName)"))\\fR(1)",
                command.abstract ?? ""
            )
        }
        page.section("RUNBOOKS")
        for group in RunbookGroup.all(of: runbooks) {
            page.subsection(group.title)
            for runbook in group.runbooks {
                page.tagged("\\fB\(Roff.text("rollbook-\(runbook.name)"))\\fR(1)", runbook.summary)
            }
        }
        page.section("EXIT STATUS")
        page.paragraph("Treat any unknown code as a failure.")
        for (code, meaning) in ManualText.exitCodes { page.tagged("\\fB\(code)\\fR", meaning) }
        page.section("ENVIRONMENT")
        for (name, meaning) in ManualText.environment { page.tagged("\\fB\(Roff.text(name))\\fR", meaning) }
        page.section("FILES")
        for (path, meaning) in ManualText.files { page.tagged("\\fI\(Roff.text(path))\\fR", meaning) }
        page.seeAlso(commands.map { "\(program.commandName)-\($0.commandName)" })
        return ManualPage(name: "\(program.commandName).1", text: page.text)
    }

    private static func page(
        of command: CommandDescription,
        in program: CommandDescription,
        _ all: [CommandDescription]
    ) -> ManualPage {
        let name = "\(program.commandName)-\(command.commandName)"
        var page = Roff(title: name)
        page.section("NAME")
        page.line("\(Roff.text(name)) \\- \(Roff.text(displayName(command.abstract)))")
        page.section("SYNOPSIS")
        let words = [program.commandName, command.commandName]
        let parts = command.shownSubcommands
        if parts.isEmpty {
            page.synopsis(words, of: command)
        } else {
            for part in parts { page.synopsis(words + [part.commandName], of: part) }
        }
        page.section("DESCRIPTION")
        page.paragraph(command.discussion ?? command.abstract ?? "")
        page.options(of: command)
        for part in parts {
            page.subsection((words + [part.commandName]).joined(separator: " "))
            page.paragraph(part.discussion ?? part.abstract ?? "")
            page.arguments(of: part)
        }
        page.section("EXIT STATUS")
        page.line("See \\fB\(program.commandName)\\fR(1).")
        let others = all.map(\.commandName).filter { $0 != command.commandName }
        page.seeAlso([program.commandName] + others.map { "\(program.commandName)-\($0)" })
        return ManualPage(name: "\(name).1", text: page.text)
    }

    private static func page(of runbook: Runbook) -> ManualPage {
        let name = "rollbook-\(runbook.name)"
        let content = RunbookPage(runbook)
        var page = Roff(title: name)
        page.section("NAME")
        page.line("\(Roff.text(name)) \\- \(Roff.text(displayName(runbook.summary)))")
        page.section("SYNOPSIS")
        page.paragraph(content.usage)
        for section in content.sections {
            page.section(section.title.uppercased())
            for item in section.items {
                let text = item.text.replacing("`", with: "")
                if let term = item.term {
                    page.tagged("\\fB\(Roff.text(term))\\fR", text)
                } else {
                    page.paragraph(text)
                }
            }
        }
        page.seeAlso(["rollbook", "rollbook-run", "rollbook-plan"])
        return ManualPage(name: "\(name).1", text: page.text)
    }

    /// In the form of a NAME line: without a capital at the start or a full stop at the end.
    private static func displayName(_ abstract: String?) -> String {
        guard let abstract, let first = abstract.first else { return "" }
        let second = abstract.dropFirst().first
        let isAcronym = second?.isUppercase ?? false
        let text = isAcronym ? abstract : first.lowercased() + abstract.dropFirst()
        return text.hasSuffix(".") ? String(text.dropLast()) : text
    }
}

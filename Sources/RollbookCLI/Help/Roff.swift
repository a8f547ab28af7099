/// Text in the format of man(7), where lines that start with a dot or a quote are requests.
struct Roff {
    private(set) var text: String

    init(title: String) {
        text = ".\\\" Made from the program's own description of its arguments.\n"
        text += ".TH \"\(Self.text(title.uppercased()))\" 1 \"\" \"\(Version.program)\" \"Rollbook\"\n.nh\n.ad l\n"
    }

    static func text(_ plain: String) -> String {
        var result = ""
        for character in plain {
            switch character {
            case "\\": result += "\\e"
            case "-": result += "\\-"
            case "'": result += "\\(aq"
            case "`": result += "\\(ga"
            case "^": result += "\\(ha"
            case "~": result += "\\(ti"
            case "…": result += "..."
            case "\"": result += "\\(dq"
            default: result.append(character)
            }
        }
        return result
    }

    mutating func line(_ roff: String) {
        guard !roff.isEmpty else { return }
        text += (roff.first == "." ? "\\&" : "") + roff + "\n"
    }

    mutating func section(_ title: String) { text += ".SH \(title)\n" }
    mutating func subsection(_ title: String) { text += ".SS \"\(Self.text(title))\"\n" }

    mutating func paragraph(_ plain: String) {
        guard !plain.isEmpty else { return }
        text += ".PP\n"
        for part in plain.split(separator: "\n") { line(Self.text(String(part))) }
    }

    mutating func tagged(_ tag: String, _ plain: String) {
        text += ".TP\n\(tag)\n"
        line(Self.text(plain.split(separator: "\n").joined(separator: " ")))
    }

    mutating func synopsis(_ words: [String], rest: String) {
        text += ".PP\n"
        line("\\fB\(Self.text(words.joined(separator: " ")))\\fR \(Self.text(rest))")
    }

    mutating func synopsis(_ words: [String], of command: CommandDescription) {
        var parts: [String] = []
        for argument in command.shownArguments {
            var part = Self.usage(argument)
            if argument.isRepeating ?? false { part += "..." }
            parts.append(argument.isOptional ?? false ? "[\(part)]" : part)
        }
        text += ".PP\n"
        line("\\fB\(Self.text(words.joined(separator: " ")))\\fR " + parts.joined(separator: " "))
    }

    private static func usage(_ argument: CommandDescription.Argument) -> String {
        let value = "\\fI\(text(argument.valueName ?? "value"))\\fR"
        switch argument.kind {
        case "positional": return value
        case "option": return "\\fB\(text(argument.preferredName?.spelled ?? ""))\\fR \(value)"
        default: return "\\fB\(text(argument.preferredName?.spelled ?? ""))\\fR"
        }
    }

    mutating func options(of command: CommandDescription) {
        guard !command.shownArguments.isEmpty else { return }
        section("OPTIONS")
        arguments(of: command)
    }

    mutating func arguments(of command: CommandDescription) {
        for argument in command.shownArguments {
            let names = (argument.names ?? []).sorted { $0.kind > $1.kind || ($0.kind == $1.kind && $0.name < $1.name) }
            let spelled = names.map { "\\fB\(Self.text($0.spelled))\\fR" }.joined(separator: ", ")
            let value = "\\fI\(Self.text(argument.valueName ?? "value"))\\fR"
            let tag =
                switch argument.kind {
                case "positional": value
                case "option": "\(spelled) \(value)"
                default: spelled
                }
            tagged(tag, argument.explanation)
        }
    }

    mutating func seeAlso(_ pages: [String]) {
        section("SEE ALSO")
        line(pages.map { "\\fB\(Self.text($0))\\fR(1)" }.joined(separator: ",\n"))
    }
}

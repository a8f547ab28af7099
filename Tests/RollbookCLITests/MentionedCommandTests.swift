import Foundation
import Testing

@testable import RollbookCLI

/// Command lines in the texts of the program: whoever follows a message must not be told that there is no such command.
@Suite("Commands that messages name")
struct MentionedCommandTests {
    /// A command line within a text, with what stands around it.
    struct Mention {
        let place: String
        let text: String
    }

    /// Every `rollbook WORD …` outside of comments, up to the end of its clause; interpolations read as `X`.
    static func mentions(in source: String, of file: String) -> [Mention] {
        guard source.contains("rollbook ") else { return [] }
        return joinedLines(of: source).enumerated().flatMap { index, line in
            let code = line.drop { $0 == " " }
            guard !code.hasPrefix("//"), !code.hasPrefix("# "), code.contains("rollbook ") else { return [Mention]() }
            return withoutInterpolations(code).matches(of: #/(?:^|["`( ])(rollbook [a-z][^"`,;()]*)/#).map { match in
                // What follows a full stop or a colon is another sentence.
                let clause = match.1.split(separator: #/[.:](?: |$)/#, omittingEmptySubsequences: false)[0]
                return Mention(place: "\(file):\(index + 1)", text: clause.trimmingCharacters(in: .whitespaces))
            }
        }
    }

    /// A string that `+` continues is moved to the line on which it begins.
    private static func joinedLines(of source: String) -> [String] {
        var lines = source.components(separatedBy: "\n")
        for index in lines.indices.dropFirst().reversed() where lines[index - 1].hasSuffix("\"") {
            let code = lines[index].drop { $0 == " " }
            guard code.hasPrefix("+ \"") else { continue }
            lines[index - 1] = String(lines[index - 1].dropLast() + code.dropFirst(3))
            lines[index] = ""
        }
        return lines
    }

    /// A line of code with `X` in place of each `\(…)`.
    private static func withoutInterpolations(_ line: Substring) -> String {
        var (result, depth) = ("", 0)
        var rest = line
        while let character = rest.first {
            if depth == 0, rest.hasPrefix("\\(") {
                result += "X"
                depth = 1
                rest = rest.dropFirst(2)
                continue
            }
            if depth == 0 {
                result.append(character)
            } else if character == "(" {
                depth += 1
            } else if character == ")" {
                depth -= 1
            }
            rest = rest.dropFirst()
        }
        return result
    }

    /// What is wrong with a command that may stand in a sentence, where more words may follow, and an option may be meant as such.
    private static func problems(of mention: Mention, in program: CommandDescription) -> [String] {
        guard let command = DocumentedCommand(mention.text) else { return [] }
        let found = command.problems(in: program, inputs: DocumentTests.inputs)
        return found.filter { !$0.contains("' takes ") && !$0.hasSuffix("needs a value") } + unknownRunbook(in: command)
    }

    private static func unknownRunbook(in command: DocumentedCommand) -> [String] {
        guard command.words.count > 2, ["run", "plan", "schedule"].contains(command.words[1]) else { return [] }
        let name = command.words[2]
        let isName = name.wholeMatch(of: /[a-z][a-z-]*/) != nil && command.words[1...2] != ["schedule", "health"]
        return isName && DocumentTests.inputs(of: name) == nil ? ["there is no runbook \(name)"] : []
    }

    @Test(
        "every one exists, with its runbook, options and inputs",
        arguments: [
            ("Sources", [".swift", ".sh", ".mustache"], 300), ("Runbooks", [".yaml"], 40),
            ("Tests/ClusterStepsTests/Fixtures/plans", [".txt"], 5),
            ("Tests/RollbookCLITests/Fixtures", [".txt", ".json"], 3),
            ("Tests/ClusterStepsTests/Fixtures/steps", [".json"], 40),
        ]
    )
    func exist(folder: String, endings: [String], least: Int) throws {
        let program = try CommandDescription.program()
        let root = MarkdownDocument.root.appending(path: folder)
        let files = try #require(FileManager.default.enumerator(atPath: root.path)).compactMap { $0 as? String }
        var count = 0
        for file in files.sorted() where endings.contains(where: file.hasSuffix) && !file.hasPrefix("TestSupport/") {
            let source = try String(contentsOf: root.appending(path: file), encoding: .utf8)
            for mention in Self.mentions(in: source, of: file) {
                count += 1
                for problem in Self.problems(of: mention, in: program) {
                    Issue.record("\(mention.place): \(mention.text): \(problem)")
                }
            }
        }
        #expect(count > least)
    }

    @Test("a command that does not exist is found in a sentence, and one that does is not")
    func finds() throws {
        let source = #"""
            next: "see rollbook preflight; or \(leaving(host))"
            // rollbook nonsense
            "rollbook resume \(run.first ?? "a") asks again; rollbook abandon \(run) --nonsense"
            "/etc/rollbook for root", "rollbook: failed", "rollbook backups prune --confirm-count \(count)"
            "rollbook run etcd-repair; or rollbook run etcd-restore "
                + "--nonsense"
            """#
        let program = try CommandDescription.program()
        let found = Self.mentions(in: source, of: "a.swift")
        #expect(found.count == 6)
        #expect(
            found.flatMap { mention in Self.problems(of: mention, in: program).map { "\(mention.place): \($0)" } } == [
                "a.swift:1: 'rollbook' has no subcommand 'preflight'", "a.swift:3: 'abandon' has no option --nonsense",
                "a.swift:5: there is no runbook etcd-repair", "a.swift:5: 'run' has no option --nonsense",
            ]
        )
    }
}

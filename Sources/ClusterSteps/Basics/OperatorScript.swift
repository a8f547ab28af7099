import ClusterModel
import RunEngine

/// A script from an inventory or a runbook, with the program that runs it.
///
/// dash takes bash's `if [[ … ]]` for a missing program and carries on, so a guard in the wrong shell would open in silence.
package struct OperatorScript {
    package enum Dialect { case posix, bash }

    private static let defaultShell = "/bin/sh"
    private static let shells: Set<Substring> = ["sh", "ash", "dash", "bash", "ksh", "zsh"]

    private let text: String
    /// The words of the `#!` line; without one, bash for a script with its syntax, or else `/bin/sh`.
    let interpreter: [String]

    /// Nil for any other program.
    package var dialect: Dialect? {
        let names = interpreter.compactMap { $0.split(separator: "/").last }
        return names.contains("bash") ? .bash : names.contains { ["sh", "ash", "dash"].contains($0) } ? .posix : nil
    }

    /// The first `${a.b}` that the shell would try to expand.
    package var dottedName: Substring? { Self.code(of: text).firstMatch(of: /\$\{[A-Za-z_]\w*\.[^}\n]*\}/)?.output }

    package init(_ text: String) {
        self.text = text
        let firstLine = text.drop(while: \.isWhitespace).prefix { !$0.isNewline }
        let words = firstLine.hasPrefix("#!") ? firstLine.dropFirst(2).split(whereSeparator: \.isWhitespace) : []
        let named = words.filter { $0 != "-" && $0 != "--" }.map(String.init)
        // On RHEL, /bin/sh is bash, so such scripts may also begin with `#!/bin/sh`.
        guard named.isEmpty || named[0] == Self.defaultShell else {
            interpreter = named
            return
        }
        interpreter = [Self.hasBashSyntax(text) ? "bash" : Self.defaultShell] + named.dropFirst()
    }

    /// The script's text and its arguments are values in this command line; nothing is pasted into a script.
    func commandLine(_ arguments: [String] = [], name: String = "rollbook", stopsAtError: Bool = false) -> [String] {
        let isShell = interpreter.contains { Self.shells.contains($0.split(separator: "/").last ?? "") }
        guard isShell else {
            let feeder = [Self.defaultShell, "-c", Script.feedInterpreter.description, name]
            return feeder + [interpreter.joined(separator: " "), text] + arguments
        }
        return interpreter + (stopsAtError ? ["-e"] : []) + ["-c", "--", text, name] + arguments
    }

    func command(_ arguments: [String], as privilege: RemoteCommand.Privilege) -> RemoteCommand {
        RemoteCommand(Script.runOperatorScript, commandLine(arguments), as: privilege)
    }

    /// The text without its comments, and without quoted texts that the shell takes literally.
    private static func code(of text: String) -> String {
        let commentsAndQuotes = #/(?m)(?:^|\s)\#.*$|\\.|'[^']*'|"(?:[^"\\]|\\.)*"/#
        return text.replacing(commentsAndQuotes) { match -> Substring in
            // The shell still reads what follows a dollar sign between double quotes.
            if match.output.hasPrefix("\""), match.output.contains("$") { return match.output }
            return match.output.hasPrefix("'") ? "''" : match.output.contains("\n") ? "\n" : "x"
        }
    }

    private static func hasBashSyntax(_ text: String) -> Bool {
        // Plans ask this for each host, and few scripts have any of these.
        let hints = [
            "[[", "((", "==", "&>", "<<<", "<(", "source ", "pipefail", "$'", "..", "UID", "HOSTNAME", "SECONDS",
            "RANDOM", "${",
        ]
        guard hints.contains(where: { text.contains($0) }) else { return false }
        let code = code(of: text)
        let signs = [
            #/(?:^|[\s;&|(!])\[\[\s/#,
            #/(?:^|[\s;&|!])\(\(.*\)\)/#,
            #/(?:\[|test)\s[^\n;\]]*\s==\s/#,
            #/(?m)(?:^|[;&|])\s*source\s/#,
            #/&>|<<<|\s<\(|o\s+pipefail|\$'|\{\d+\.\.\d+\}/#,
            #/\$\{?(?:E?UID|HOSTNAME|SECONDS|RANDOM)(?!\w)/#,
            #/\$\{\w+(?:[\/^,]|:\d)/#,
        ]
        return signs.contains { code.contains($0) }
    }
}

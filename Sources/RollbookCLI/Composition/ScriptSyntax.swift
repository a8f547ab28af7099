import ClusterModel
import ClusterSteps
import FoundationEssentials
import Subprocess
import SystemPackage

/// Lets this machine's shells read an operator's script without running it.
///
/// A shell finds a syntax error only when it gets there, and in a hook's `after`, the host is out of service by then.
enum ScriptSyntax {
    /// Nil if the script can be parsed, is for another language, or this machine has no bash.
    ///
    /// `subject` names the script in the message.
    static func diagnostic(of text: String, _ subject: String, at location: SourceLocation) async throws -> Diagnostic?
    {
        guard let dialect = OperatorScript(text).dialect,
            let bash = ["/bin/bash", "/usr/bin/bash"].first(where: { FileManager.default.isExecutableFile(atPath: $0) })
        else { return nil }
        // A script may switch on extended patterns before it uses them.
        if let complaint = try await complaint(of: bash, ["-O", "extglob"], about: text) {
            return Diagnostic(.error, at: location, "\(subject) has a syntax error: \(complaint)")
        }
        if let name = OperatorScript(text).dottedName {
            return Diagnostic(
                .warning,
                at: location,
                "\(subject) has \(name), which Rollbook does not replace in a script, and no shell accepts",
                suggestion: "use an argument or a variable of the shell"
            )
        }
        // It is a warning, because /bin/sh is bash on some hosts.
        guard dialect == .posix, let complaint = try await complaint(of: "/bin/sh", [], about: text) else { return nil }
        return Diagnostic(
            .warning,
            at: location,
            "\(subject) runs in /bin/sh, which may not understand it: \(complaint)",
            suggestion: "begin it with #!/bin/bash"
        )
    }

    private static func complaint(of shell: String, _ options: [String], about text: String) async throws -> String? {
        let result = try await Subprocess.run(
            .path(FilePath(shell)),
            arguments: Arguments(options + ["-n"]),
            environment: .custom(["LC_ALL": "C"]),
            input: .string(text),
            output: .discarded,
            error: .string(limit: 1 << 20)
        )
        // bash reports a wrong `[[ … ]]`, but ends with 0. It only warns of a here-document that swallows the rest of the script.
        let lines = (result.standardError as String? ?? "").split(separator: "\n")
        let first =
            lines.first { !$0.contains("warning:") || $0.contains("delimited by end-of-file") }
            ?? (result.terminationStatus.isSuccess ? nil : "it cannot be parsed")
        return first.map { String($0.trimmingPrefix("\(shell): ").prefix(300)) }
    }
}

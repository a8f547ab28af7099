import ArgumentParser
import ClusterModel
import ClusterSteps
import RunEngine
import ShippedRunbooks

/// The help that the argument parser cannot give: the overview, a runbook's own, and the scripts for completion.
struct HelpRequest {
    private let arguments: [String]
    private let line: RunbookLine?

    init(_ arguments: [String], _ line: RunbookLine?) {
        self.arguments = arguments
        self.line = line
    }

    /// Nil if the command line asks for something else.
    func answer() throws -> String? {
        if [["--help"], ["-h"], ["help"]].contains(arguments) { return HelpText.overview }
        if let script = try completionScript() { return script.text }
        guard let name = runbook else { return nil }
        let entry = try RunbookSource(try Surroundings.current(), registry: .shipped).find(name)
        return HelpText.text(of: RunbookPage(entry.runbook, calledAs: name.asShellWord), isBuiltIn: entry.path == nil)
    }

    private var runbook: String? {
        if let line {
            return line.asksForHelp && !(arguments[0] == "schedule" && line.runbook == "health") ? line.runbook : nil
        }
        let words = arguments.filter { !["help", "--help", "-h"].contains($0) }
        guard words.count == arguments.count - 1, let name = words.last else { return nil }
        if words.count == 2, RunbookLine.commands.contains(where: { $0.configuration.commandName == words[0] }) {
            return name
        }
        return words.count == 1 && ShippedRunbooks.all[name] != nil ? name : nil
    }

    /// Without the name of a shell, it is the operator's own.
    private func completionScript() throws -> CompletionScript? {
        let option = "--generate-completion-script"
        guard arguments[0].prefix(while: { $0 != "=" }) == option else { return nil }
        let named = arguments.flatMap { $0.split(separator: "=") }.dropFirst().first
        let shell = try named ?? Surroundings.current().environment["SHELL"]?.split(separator: "/").last
        guard let script = CompletionScript(rawValue: String(shell ?? "")) else {
            throw OperatorMessage(
                .usage,
                at: option,
                "the shell must be bash, zsh or fish",
                next: "rollbook \(option) bash"
            )
        }
        return script
    }
}

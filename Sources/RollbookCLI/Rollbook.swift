import ArgumentParser
import ClusterModel
import ShippedRunbooks

/// The program: parses the command line, runs one command, and ends with a documented exit code.
package enum Rollbook {
    /// Never returns to a state where more than the exit is left to do.
    package static func main() async {
        ProcessSetup.prepare()
        exitNow(await run(Array(CommandLine.arguments.dropFirst())))
    }

    static func run(_ arguments: [String]) async -> ExitCode {
        // Also what is left of a command line that the runtime could not read (no descriptor for it, say): never a success.
        guard !arguments.isEmpty else {
            Terminal.error(RootCommand.helpMessage())
            Terminal.error("rollbook: usage: a command is missing. Nothing was done. Next: rollbook --help")
            return .usage
        }
        do {
            try RootCommand.checkName(arguments.first)
            var command = try RootCommand.parseAsRoot(arguments)
            if var asynchronous = command as? any AsyncParsableCommand {
                try await asynchronous.run()
            } else {
                try command.run()
            }
            return .done
        } catch {
            return report(error, of: arguments)
        }
    }

    /// Says what went wrong on standard error, and with which code to end.
    private static func report(_ error: any Error, of arguments: [String]) -> ExitCode {
        switch error {
        case let ending as CommandEnding:
            return ending.code
        case let failure as any OperatorMessageConvertible:
            Terminal.error(failure.operatorMessage.description)
            return failure.operatorMessage.code
        case is CancellationError:
            return .interrupted
        default:
            let text = RootCommand.fullMessage(for: error)
            if RootCommand.exitCode(for: error).isSuccess {
                guard let refusal = CommandWords(arguments).refusalOfEarlyExit else {
                    Terminal.answer(text)
                    return .done
                }
                if text != Version.program { Terminal.error(text) }
                Terminal.error(refusal.description)
                return refusal.code
            }
            Terminal.error(text.hasPrefix("Error: ") ? "rollbook: usage: " + text.dropFirst(7) : text)
            return .usage
        }
    }
}

struct RootCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rollbook",
        abstract:
            "Operations runbooks for highly available Kubernetes clusters: plans, journaled runs, verified backups.",
        discussion: "Exit codes are a stable API (Docs/ExitCodes.md). Treat any unknown code as a failure.",
        version: Version.program,
        subcommands: [
            PlanCommand.self, RunCommand.self, ApplyCommand.self, ResumeCommand.self, AbandonCommand.self,
            ResolveCommand.self, RunsCommand.self,
            ShowCommand.self,
            JournalCommand.self, BackupsCommand.self, RunbooksCommand.self, InventoryCommand.self, HostsCommand.self,
            FactsCommand.self, HealthCommand.self, AdviseCommand.self, BundleCommand.self, MonitoringCommand.self,
            KubeconfigCommand.self, ScheduleCommand.self,
            SchemaCommand.self, VersionCommand.self,
            ManualCommand.self, UnitsCommand.self,
        ]
    )

    /// The parser only says "unexpected argument" of a mistyped command.
    static func checkName(_ name: String?) throws(OperatorMessage) {
        guard let name, !name.hasPrefix("-"), name != "help" else { return }
        let known = configuration.subcommands.compactMap { $0.configuration.commandName }
        guard !known.contains(name) else { return }
        if ShippedRunbooks.all[name] != nil {
            throw OperatorMessage(.usage, at: name, "this is a runbook, not a command", next: "rollbook plan \(name)")
        }
        let hint = nearest(to: name, among: known).map { "; did you mean '\($0)'?" } ?? ""
        throw OperatorMessage(.usage, at: name, "no such command\(hint)", next: "rollbook --help")
    }
}

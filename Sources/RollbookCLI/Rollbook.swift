import ArgumentParser
import ClusterModel
import RemoteShell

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
            Terminal.error(HelpText.overview)
            Terminal.error("rollbook: usage: a command is missing. Nothing was done. Next: rollbook --help")
            return .usage
        }
        do {
            let line = try RunbookLine(arguments)
            if let text = try HelpRequest(arguments, line).answer() {
                Terminal.answer(text)
                return .done
            }
            try RootCommand.checkName(in: arguments)
            var command = try RootCommand.parseAsRoot(line?.forParser ?? arguments)
            if var asynchronous = command as? any AsyncParsableCommand {
                let name = type(of: asynchronous).configuration.commandName
                try await CommandOrigin.$command.withValue(name) { try await asynchronous.run() }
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

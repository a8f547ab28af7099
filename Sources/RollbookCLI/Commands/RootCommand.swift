import ArgumentParser
import ClusterModel
import ClusterSteps
import ShippedRunbooks

struct RootCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rollbook",
        abstract:
            "Operations runbooks for highly available Kubernetes clusters: plans, journaled runs, verified backups.",
        discussion: "Exit codes are a stable API (Docs/ExitCodes.md). Treat any unknown code as a failure.",
        version: Version.program,
        subcommands: [
            InitCommand.self, PlanCommand.self, RunCommand.self, ApplyCommand.self, ResumeCommand.self,
            AbandonCommand.self,
            ResolveCommand.self, RunsCommand.self,
            ShowCommand.self,
            JournalCommand.self, BackupsCommand.self, RunbooksCommand.self, InventoryCommand.self, HostsCommand.self,
            FactsCommand.self, HealthCommand.self, AdviseCommand.self, BundleCommand.self, MonitoringCommand.self,
            DescribeCommand.self, KubeconfigCommand.self, ScheduleCommand.self,
            SchemaCommand.self, VersionCommand.self,
            ManualCommand.self, UnitsCommand.self, CompleteCommand.self,
        ]
    )

    /// The parser only says "unexpected argument" of a word that is no command.
    static func checkName(in arguments: [String]) throws(OperatorMessage) {
        guard let name = arguments.first, !name.hasPrefix("-"), name != "help" else { return }
        let known = configuration.subcommands.compactMap { $0.configuration.commandName }
        guard !known.contains(name) else { return }
        let rest = arguments.dropFirst().map(\.asShellWord)
        if ShippedRunbooks.all[name] != nil {
            let next = (["rollbook plan", name] + rest.filter { $0 != "--yes" && $0 != "-y" }).joined(separator: " ")
            throw OperatorMessage(.usage, at: name, "this is a runbook, not a command", next: next)
        }
        if let next = command(forTask: name, rest) {
            throw OperatorMessage(
                .usage,
                at: name,
                "this task is done by a runbook",
                state: "Nothing was done",
                next: next
            )
        }
        let hint = nearest(to: name, among: known).map { "; did you mean '\($0)'?" } ?? ""
        throw OperatorMessage(.usage, at: name, "no such command\(hint)", next: "rollbook --help")
    }

    /// What people mean by the words that they try first.
    private static func command(forTask word: String, _ rest: [String]) -> String? {
        switch word {
        case "backup":
            let parts = BackupsCommand.configuration.subcommands.map { $0.configuration.commandName }
            guard parts.contains(rest.first) else { return "rollbook run nightly-backup" }
            return (["rollbook backups"] + rest).joined(separator: " ")
        case "upgrade":
            let version = rest.lazy.compactMap { $0.firstMatch(of: /[0-9]+\.[0-9]+(\.[0-9]+)?/)?.0 }.first
            return "rollbook run rolling-upgrade --version \(version ?? "VERSION")"
        case "rollback":
            return
                "for an upgrade, rollbook run upgrade-rollback --help; for a run that has stopped, rollbook abandon RUN"
        case "restore", "recover", "repair":
            return
                "rollbook health prints the command that loses least. For deleted objects: rollbook run objects-restore --help; "
                + "for all of etcd: rollbook run etcd-restore --help"
        default: return nil
        }
    }
}

extension CommandDescription {
    /// ArgumentParser validates every command to describe one, so that is done once.
    private static let described = Result { () throws(OperatorMessage) in try of(RootCommand.self) }

    static func program() throws(OperatorMessage) -> CommandDescription { try described.get() }
}

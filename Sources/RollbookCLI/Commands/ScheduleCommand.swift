import ArgumentParser
import ClusterModel

/// `schedule RUNBOOK --at 02:15`: prints a systemd service and timer, or a crontab line, ready to install.
struct ScheduleCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "schedule",
        abstract: "Print a systemd timer or a crontab line that runs a runbook every day."
    )

    enum Kind: String, ExpressibleByArgument, CaseIterable { case systemd, cron }

    @Argument(help: "Runbook name, or a YAML file.") var runbook: String
    @Option(help: "Local time of day, HH:MM.") var at: String
    @Option(name: .customLong("format"), help: "systemd or cron.") var kind: Kind = .systemd
    @Option(name: [.customShort("i"), .long], help: "Inventory file.") var inventory: String?
    @Option(help: "Folder of runs, locks and backups.") var stateDir: String?
    @Option(help: "The program's path (else this program's).") var program: String?
    @OptionGroup var inputs: InputOptions
    @OptionGroup var answers: AnswerOptions

    func run() throws {
        guard DailyWindow.minuteOfDay(at) != nil else {
            throw OperatorMessage(.usage, at: "--at \(at)", "is not a time of day", next: "write it as 02:15")
        }
        let job = try ScheduledJob(
            runbook: runbook,
            inputs: try inputs.values(),
            answers: try answers.answers(),
            places: ScheduledJob.Places(program: program, inventory: inventory, state: stateDir),
            try Surroundings.current()
        )
        let units = ScheduledUnits(
            name: "rollbook-\(job.runbook)",
            runbook: job.runbook,
            command: job.words,
            hour: String(at.prefix(2)),
            minute: String(at.suffix(2))
        )
        try Terminal.machineAnswer(kind == .systemd ? units.printed : try units.crontab())
    }
}

import ArgumentParser
import ClusterModel
import ClusterSteps
import RunEngine

/// `schedule RUNBOOK --at 02:15`: prints a systemd service and timer, or a crontab line, ready to install.
struct ScheduleCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "schedule",
        abstract: "Print a systemd timer or a crontab line that runs a runbook every day, or health every minute."
    )

    enum Kind: String, ExpressibleByArgument, CaseIterable { case systemd, cron }

    @Argument(help: "Runbook name, or a YAML file; or health, with --every.") var runbook: String
    @Option(help: "Local time of day, HH:MM.") var at: String?
    @Option(help: ArgumentHelp("For health: how often its metrics are written, such as 1m.", valueName: "duration"))
    var every: String?
    @Option(help: ArgumentHelp("For health: the file that node_exporter reads.", valueName: "file")) var output: String?
    @Option(name: .customLong("format"), help: "systemd or cron.") var kind: Kind = .systemd
    @Option(name: [.customShort("i"), .long], help: "Inventory file.") var inventory: String?
    @Option(help: "Folder of runs, locks and backups.") var stateDir: String?
    @Option(help: "Path of the Rollbook binary (else this binary).") var program: String?
    @OptionGroup var inputs: InputOptions
    @OptionGroup var answers: AnswerOptions

    func run() throws {
        let places = ScheduledJob.Places(program: program, inventory: inventory, state: stateDir)
        let (job, rhythm) = every == nil ? try daily(places) : try frequent(places)
        let units = ScheduledUnits(
            name: "rollbook-\(job.runbook)",
            runbook: job.runbook,
            command: job.words,
            rhythm: rhythm,
            user: try Surroundings.current().user,
            mount: job.mount
        )
        try Terminal.machineAnswer(kind == .systemd ? units.printed : try units.crontab())
        for warning in job.warnings { Terminal.error("rollbook: warning: \(warning)") }
    }

    private func daily(_ places: ScheduledJob.Places) throws -> (ScheduledJob, ScheduledUnits.Rhythm) {
        guard let at, output == nil else {
            let next =
                runbook == "health" ? "rollbook schedule health --every 1m" : "rollbook schedule \(runbook) --at 02:15"
            throw OperatorMessage(.usage, output == nil ? "no time is given" : "--output needs --every", next: next)
        }
        guard DailyWindow.minuteOfDay(at) != nil else {
            throw OperatorMessage(.usage, at: "--at \(at)", "is not a time of day", next: "write it as 02:15")
        }
        let entry = try RunbookSource(try Surroundings.current(), registry: .shipped).find(runbook)
        let job = try ScheduledJob(
            runbook: runbook,
            inputs: try inputs.given(to: entry.runbook),
            answers: try answers.answers(),
            places: places,
            try Surroundings.current()
        )
        return (job, .daily(hour: String(at.prefix(2)), minute: String(at.suffix(2))))
    }

    private func frequent(_ places: ScheduledJob.Places) throws -> (ScheduledJob, ScheduledUnits.Rhythm) {
        guard runbook == "health", at == nil, inputs.isEmpty, answers.assignments.isEmpty else {
            throw OperatorMessage(.usage, at: "--every", "is for health alone, without --at, inputs or --answer")
        }
        // The alert on stale metrics waits for ten minutes.
        guard let minutes = (1...5).first(where: { .minutes($0) == every.flatMap(parseDuration) }) else {
            throw OperatorMessage(.usage, at: "--every \(every ?? "")", "is not one of 1m to 5m")
        }
        return (try ScheduledJob(metrics: output, places: places, try Surroundings.current()), .everyMinutes(minutes))
    }
}

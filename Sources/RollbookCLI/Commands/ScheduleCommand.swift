import ArgumentParser
import ClusterModel
import ClusterSteps
import RunEngine

/// `schedule RUNBOOK --at 02:15`: prints a systemd service and timer, or a crontab line, ready to install.
struct ScheduleCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "schedule",
        abstract:
            "Print a systemd timer or a crontab line for a daily run, for hourly backups, or for the metrics of health."
    )

    enum Kind: String, ExpressibleByArgument, CaseIterable { case systemd, cron }

    @Argument(help: "Runbook name, or a YAML file; or health, with --every.") var runbook: String
    @Option(help: "Local time of day, HH:MM.") var at: String?
    @Option(help: ArgumentHelp("Instead of --at: 15m to 12h for backups, 1m to 5m for health.", valueName: "duration"))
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
        let (job, rhythm) =
            switch every {
            case nil: try daily(places)
            case let every? where runbook == "health": try health(every: every, places)
            case let every?: try backups(every: every, places)
            }
        let units = ScheduledUnits(
            name: "rollbook-\(job.runbook)",
            runbook: job.runbook,
            command: job.words,
            rhythm: rhythm,
            user: try Surroundings.current().user,
            mount: job.mount,
            catchesUp: job.catchesUp,
            otherPaths: job.notificationPaths
        )
        try Terminal.machineAnswer(kind == .systemd ? units.printed : try units.crontab())
        for warning in job.warnings { Terminal.error("rollbook: warning: \(warning)") }
    }

    private func daily(_ places: ScheduledJob.Places) throws -> (ScheduledJob, ScheduledUnits.Rhythm) {
        guard let at, output == nil else {
            let next =
                runbook == "health" ? "rollbook schedule health --every 1m" : "rollbook schedule \(runbook) --at 02:15"
            throw OperatorMessage(
                .usage,
                output == nil ? "no time is given" : "--output is for health, with --every",
                next: next
            )
        }
        guard DailyWindow.minuteOfDay(at) != nil else {
            throw OperatorMessage(.usage, at: "--at \(at)", "is not a time of day", next: "write it as 02:15")
        }
        return (try job(every: .days(1), places), .daily(hour: String(at.prefix(2)), minute: String(at.suffix(2))))
    }

    private func backups(every: String, _ places: ScheduledJob.Places) throws -> (ScheduledJob, ScheduledUnits.Rhythm) {
        guard at == nil else {
            throw OperatorMessage(.usage, "--at and --every exclude each other", next: "leave out one of them")
        }
        guard output == nil else { throw OperatorMessage(.usage, at: "--output", "is only for health") }
        let daily = "for once a day, write --at 02:15 instead"
        // Timers and cron start again at each hour and day, so any other interval would be uneven.
        let even = [15, 20, 30] + [1, 2, 3, 4, 6, 8, 12].map { $0 * 60 }
        guard let minutes = even.first(where: { .minutes($0) == parseDuration(every) }) else {
            let choices = even.map { Duration.minutes($0).asWritten }.joined(separator: ", ")
            throw OperatorMessage(
                .usage,
                at: "--every \(every)",
                "is not one of \(choices)",
                next: "take one of these; \(daily)"
            )
        }
        let job = try job(every: .minutes(minutes), places)
        guard let status = job.backupStatus else {
            throw OperatorMessage(
                .usage,
                at: "--every",
                "is for backups and health, and \(runbook) is neither",
                next: daily
            )
        }
        return (job, .backups(minutes: minutes, status: status))
    }

    private func job(every interval: Duration, _ places: ScheduledJob.Places) throws -> ScheduledJob {
        let entry = try RunbookSource(try Surroundings.current(), registry: .shipped).find(runbook)
        return try ScheduledJob(
            runbook: runbook,
            every: interval,
            inputs: try inputs.given(to: entry.runbook),
            answers: try answers.answers(),
            places: places,
            try Surroundings.current()
        )
    }

    private func health(every: String, _ places: ScheduledJob.Places) throws -> (ScheduledJob, ScheduledUnits.Rhythm) {
        guard at == nil, inputs.isEmpty, answers.assignments.isEmpty else {
            throw OperatorMessage(.usage, at: "health", "takes --every alone, without --at, inputs or --answer")
        }
        // The alert on stale metrics waits for ten minutes.
        guard let minutes = (1...5).first(where: { .minutes($0) == parseDuration(every) }) else {
            throw OperatorMessage(.usage, at: "--every \(every)", "is not one of 1m to 5m")
        }
        return (try ScheduledJob(metrics: output, places: places, try Surroundings.current()), .everyMinutes(minutes))
    }
}

import ClusterModel
import Journal
import RunEngine

/// What a run prints besides its progress: the plan before, problems and its summary after.
struct RunView: Sendable {
    let format: OutputFormat
    let isQuiet: Bool
    let isVerbose: Bool
    let progress: ProgressView
    /// Whether a run is shown on a board that is redrawn in place.
    let isLive: Bool
    let isInColour: Bool

    init(_ options: StateOptions, _ surroundings: Surroundings, _ mode: ProgressMode = .plain) {
        format = options.format
        isQuiet = options.quiet
        isVerbose = options.verbose
        progress = ProgressView(
            format: options.format,
            isQuiet: options.quiet,
            isVerbose: options.verbose,
            time: surroundings.time
        )
        isLive =
            options.format == .text && !options.quiet
            && mode.isLive(onTerminal: surroundings.tellsOnTerminal, environment: surroundings.environment)
        isInColour = !ProgressMode.refusesColour(surroundings.environment)
    }

    var planDetail: PlanView.Detail { isVerbose ? .verbose : isQuiet ? .quiet : .usual }

    /// Shows the plan before it is confirmed.
    func show(_ plan: Plan, id: String, earlier: @autoclosure () -> Duration?) throws {
        if format == .json {
            try JSONAnswer.print(
                .object([
                    "v": .integer(1), "event": .string("plan"), "plan": .string(id), "runbook": .string(plan.runbook),
                    "steps": .integer(Int64(plan.steps.count)),
                ])
            )
        } else if !isQuiet {
            Terminal.error(PlanView(plan: plan, id: id, detail: planDetail, earlier: earlier()).text + "\n")
            progress.follow(plan)
        }
    }

    /// What keeps a plan from being executed, each cause once.
    static func showObstacles(of plan: Plan) {
        for obstacle in SharedCauses(plan.cluster).merged(plan.obstacles) { Terminal.error(obstacle.description) }
    }

    /// The end of a run: each cause of a problem on standard error, the summary on standard output.
    func show(_ ending: Executor.Ending, of plan: Plan, run: RunID, _ summary: RunSummary, _ time: RunTime) throws {
        // An operator must not resume before an unexpected host key or machine is explained.
        let command = ending.exitCode == .security ? nil : ending.nextCommand
        let next = command ?? "rollbook show \(run)"
        for problem in SharedCauses(plan.cluster).merged(ending.problems) {
            Terminal.error(problem.completed(next: next).description)
        }
        let result = ending.spokenResult
        if format == .json {
            try JSONAnswer.print(
                .object([
                    "v": .integer(1), "event": .string("run.ended"), "run": .string(run.text),
                    "runbook": .string(plan.runbook), "result": .string(result),
                    "exitCode": .integer(Int64(ending.exitCode.rawValue)),
                    "durationMs": .integer(time.took.milliseconds),
                    "problems": try JSONValue(encoding: ending.problems),
                    "summary": .array(summary.facts.map { .string($0) }),
                ]),
                readerMayLeave: true
            )
            return
        }
        for line in summary.details { Terminal.answer("  \(line)".escapedOnOneLine) }
        let headline = summary.headline
        let details = headline.isEmpty ? "" : ": " + headline
        let advice = command != nil && !ending.mayNeedNewRun ? ". Next: \(next)" : ""
        Terminal.answer(
            "rollbook: \(plan.runbook) \(result) on \(plan.cluster.id) in \(time.text)\(details) (run \(run))\(advice)"
                .escapedOnOneLine
        )
    }
}

/// How long a run worked, over all its sessions.
struct RunTime {
    let took: Duration
    let sessions: Int

    var text: String { took.brief + (sessions > 1 ? " in \(sessions) sessions" : "") }
}

extension Executor.Ending {
    /// The result as printed: `stopped` after a signal, `held` for any other run that has steps left.
    var spokenResult: String { result == .held && exitCode.rawValue > 128 ? "stopped" : result.rawValue }

    /// Resuming cannot fix a wrong input or a stale plan; the refusal itself says what to do.
    var mayNeedNewRun: Bool { isUntouched && (exitCode == .refused || exitCode == .stale) }
}

import ArgumentParser
import ClusterModel
import Journal
import RunEngine
import SystemPackage

/// `resume [RUN]`: continues an interrupted run; executes its stored plan, never plans again.
struct ResumeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "resume",
        abstract: "Continue an interrupted run with its stored plan."
    )

    @Argument(help: "Run id (else the newest run that can be resumed).") var id: String?
    @Option(
        help: ArgumentHelp(
            "Retry this failed step (failed steps are not retried automatically); may be repeated.",
            valueName: "step"
        )
    )
    var retry: [String] = []
    @Option(help: ArgumentHelp(RunbookInput.ignoreSummary, valueName: "list")) var ignore: [String] = []
    @Option(help: "Continue the newest run of this runbook, and do nothing if it is over; for timers.") var runbook:
        String?
    @OptionGroup var cluster: ClusterOptions
    @OptionGroup var ownership: OwnershipOptions
    @OptionGroup var progress: ProgressOptions
    @Flag(name: .shortAndLong, help: "Do not ask.") var yes = false

    func run() async throws {
        var steps: Set<StepID> = []
        for text in retry {
            guard let step = StepID(text) else {
                throw OperatorMessage(.usage, at: "--retry \(text)", "is not a valid step id")
            }
            steps.insert(step)
        }
        let ignored = ignore.flatMap(IgnoredNames.names)
        if let flaw = ignored.lazy.compactMap(IgnoredNames.flaw).first {
            throw OperatorMessage(.usage, at: "--ignore", flaw, state: "Nothing was contacted")
        }
        try await ReopenedRun(
            cluster: cluster,
            progress: progress,
            id: id,
            takesOver: ownership.takeOver,
            mayAsk: !yes,
            runbook: runbook
        ).work(.resume, retry: steps, ignoring: ignored)?.start(cluster, progress, asks: !yes)
    }
}

/// `abandon RUN`: ends a run, and rolls back its changes as far as possible.
struct AbandonCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "abandon",
        abstract: "Abandon a run: undo what it did, as far as possible, and start nothing else."
    )

    @Argument(help: "Run id.") var id: String
    @OptionGroup var cluster: ClusterOptions
    @OptionGroup var ownership: OwnershipOptions
    @OptionGroup var progress: ProgressOptions
    @Flag(name: .shortAndLong, help: "Do not ask.") var yes = false

    func run() async throws {
        try await ReopenedRun(
            cluster: cluster,
            progress: progress,
            id: id,
            takesOver: ownership.takeOver,
            mayAsk: !yes
        ).work(.abandon)
    }
}

/// A recorded run that a later process reopens: what `resume` and `abandon` share.
struct ReopenedRun {
    let cluster: ClusterOptions
    let progress: ProgressOptions
    let id: String?
    let takesOver: Bool
    let mayAsk: Bool
    var runbook: String?

    /// Returns the run that follows one that was resumed to its end, if there is one.
    @discardableResult
    func work(
        _ purpose: RunResumed.Purpose,
        retry: Set<StepID> = [],
        ignoring ignored: [String] = []
    ) async throws -> FollowingRun? {
        let surroundings = try Surroundings.current()
        let began = surroundings.time.uptime
        // Without a runbook's name, an early failure cannot be reported for any runbook. Timers always pass the name.
        let start = runbook.map {
            RunStart(surroundings: surroundings, options: cluster, action: purpose.rawValue, runbook: $0)
        }
        let (session, found) = try await start?.reportingFailure { try open(surroundings) } ?? open(surroundings)
        guard let folder = found else {
            if !session.view.isQuiet { Terminal.error("rollbook: \(runbook ?? "") has no run to resume") }
            return nil
        }
        if purpose == .abandon, mayAsk { try confirm(folder, surroundings) }
        let options = Reopening(
            cluster: session.context.cluster.id,
            takesOver: takesOver,
            retry: retry,
            ignored: ignored
        )
        let plan = try session.plan(of: folder)
        let lock = session.lock(for: .init(name: purpose.rawValue, isBackup: plan.report == .backup, run: folder.run))
        let report = session.notifier(for: lock, plan.runbook, plan.report, action: purpose.rawValue)
        try await report.follow(since: began, asks: false, holding: lock) {
            let reopened = try await session.reopen(folder, purpose, options, report)
            return try RunFlow(session: session, view: session.view, asks: false).finish(
                reopened.ending,
                plan: reopened.plan,
                run: folder.run,
                since: began
            )
        }
        return purpose == .resume ? try FollowingRun(notedIn: try JournalReader.verify(folder)) : nil
    }

    private func open(_ surroundings: Surroundings) throws -> (RunSession, RunFolder?) {
        let context = try ClusterContext.load(cluster, surroundings)
        let view = RunView(cluster.state, surroundings, progress.progress)
        let person = PersonAtTerminal(surroundings, mayAsk: mayAsk)
        let session = try RunSession(context, stateOption: cluster.state.stateDir, view: view, person: person)
        if let runbook { _ = try session.source.find(runbook) }
        return (session, try find(session.state, context.cluster.id))
    }

    private func confirm(_ folder: RunFolder, _ surroundings: Surroundings) throws {
        guard surroundings.asksOnTerminal else {
            throw OperatorMessage(
                .refused,
                "there is no terminal to ask for confirmation",
                state: "Nothing was contacted",
                next: "rollbook abandon \(folder.run) --yes"
            )
        }
        guard Terminal.confirm("Abandon run \(folder.run) and undo its changes?") else {
            throw OperatorMessage(.refused, "not confirmed", state: "Nothing was changed")
        }
    }

    private func find(_ state: StateDirectory, _ cluster: ClusterID) throws -> RunFolder? {
        if let text = id { return try state.run(named: text) }
        let runs = try state.outlines(of: cluster).reversed()
        if let runbook {
            let newest = runs.first { $0.begin.runbook == runbook && (try? JournalReader.verify($0.folder)) != nil }
            return newest?.isOver == false ? newest?.folder : nil
        }
        // A timer's backup that was cut off must not hide the run that the operator means.
        var backup: RunFolder?
        for run in runs where !run.isOver {
            guard (try? JournalReader.verify(run.folder)) != nil else { continue }
            guard run.plan?.isOnlyBackup == true else { return run.folder }
            backup = backup ?? run.folder
        }
        if let backup { return backup }
        throw OperatorMessage(.refused, "cluster \(cluster) has no run to resume", next: "rollbook runs")
    }
}

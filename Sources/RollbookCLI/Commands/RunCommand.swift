import ArgumentParser
import ClusterModel
import ClusterSteps
import Journal
import RunEngine
import Synchronization

/// `run RUNBOOK`: plan, show, confirm, execute that plan.
struct RunCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "run",
        abstract: "Plan a runbook, show the plan, ask, and execute exactly that plan.",
        discussion:
            "Each runbook has flags of its own: rollbook run NAME --help. To list all runbooks: rollbook runbooks."
    )

    @Argument(help: "Runbook name, or a YAML file.") var runbook: String
    @OptionGroup var cluster: ClusterOptions
    @OptionGroup var inputs: InputOptions
    @OptionGroup var answers: AnswerOptions
    @OptionGroup var scope: ScopeOptions
    @OptionGroup var checks: CheckOptions
    @OptionGroup var ownership: OwnershipOptions
    @OptionGroup var progress: ProgressOptions
    @Flag(name: .shortAndLong, help: "Do not ask.") var yes = false
    @Flag(help: "Only show the plan, like rollbook plan; change nothing.") var dryRun = false
    @Option(
        help: ArgumentHelp(
            "Fail unless a disk or share is mounted here, such as that of the state folder.",
            valueName: "folder"
        )
    )
    var requireMount: String?

    func run() async throws {
        guard !dryRun else {
            if let requireMount { try MountPoints.require(try Surroundings.current().absolute(requireMount)) }
            var plan = try PlanCommand.parse(["--", runbook])
            (plan.cluster, plan.inputs, plan.answers) = (cluster, inputs, answers)
            (plan.scope, plan.checks) = (scope, checks)
            return try await plan.run()
        }
        try await runOneMinor()?.start(cluster, progress, asks: !yes)
    }

    /// Returns only if the run is done, and then with the lock released.
    func runOneMinor() async throws -> FollowingRun? {
        let surroundings = try Surroundings.current()
        let began = surroundings.time.uptime
        var start = RunStart(surroundings: surroundings, options: cluster, action: "run", runbook: runbook)
        let entry = try await start.reportingFailure {
            try RunbookSource(surroundings, registry: .shipped).find(runbook)
        }
        start.known = (entry.runbook.name, entry.runbook.report)
        let given = try await start.reportingFailure { try inputs.given(to: entry.runbook) }
        let session = try await start.reportingFailure { try self.session(surroundings) }
        let lock = session.lock(for: .init(name: entry.runbook.name, isBackup: entry.runbook.report == .backup))
        let report = session.notifier(for: lock, entry.runbook.name, entry.runbook.report, action: "run")
        let following = Mutex<FollowingRun?>(nil)
        try await report.follow(since: began, asks: !yes, holding: lock) {
            let plan = try await session.plan(entry, inputs: given, scope: scope, checks: checks, isUnattended: yes)
            // If a signal interrupted planning, the plan has false obstacles.
            try Task.checkCancellation()
            let next = FollowingRun(after: plan, of: entry.runbook)
            following.withLock { $0 = next }
            let flow = RunFlow(
                session: session,
                view: session.view,
                asks: !yes,
                takesOver: ownership.takeOver,
                following: next
            )
            return try await flow.execute(plan, holding: lock, since: began, report)
        }
        return following.withLock { $0 }
    }

    private func session(_ surroundings: Surroundings) throws -> RunSession {
        guard yes || surroundings.asksOnTerminal else {
            throw OperatorMessage(
                .refused,
                "there is no terminal to ask for confirmation",
                state: "Nothing was contacted",
                next: "add --yes to the same command"
            )
        }
        if let requireMount { try MountPoints.require(surroundings.absolute(requireMount)) }
        let context = try ClusterContext.load(cluster, surroundings)
        let view = RunView(cluster.state, surroundings, progress.progress)
        let person = PersonAtTerminal(surroundings, answers: try answers.answers(), mayAsk: !yes)
        return try RunSession(context, stateOption: cluster.state.stateDir, view: view, person: person)
    }
}

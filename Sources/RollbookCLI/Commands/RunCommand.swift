import ArgumentParser
import ClusterModel
import ClusterSteps
import ClusterSteps
import Journal
import RunEngine

/// `run RUNBOOK`: plan, show, confirm, execute that plan.
struct RunCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "run",
        abstract: "Plan a runbook, show the plan, ask, and execute exactly that plan."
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

    func run() async throws {
        try await runOneHop()?.start(cluster, progress, asks: !yes)
    }

    /// Returns only if the run is done, and then with the lock released.
    func runOneHop() async throws -> FollowingRun? {
        let surroundings = try Surroundings.current()
        let entry = try RunbookSource(surroundings, registry: .shipped).find(runbook)
        guard yes || surroundings.asksOnTerminal else {
            throw OperatorMessage(
                .refused,
                "there is no terminal to ask for confirmation",
                state: "Nothing was contacted",
                next: "rollbook run \(runbook) --yes"
            )
        }
        let began = surroundings.time.uptime
        let context = try ClusterContext.load(cluster, surroundings)
        let view = RunView(cluster.state, surroundings, progress.progress)
        let person = PersonAtTerminal(surroundings, answers: try answers.answers(), mayAsk: !yes)
        let session = try RunSession(context, stateOption: cluster.state.stateDir, view: view, person: person)
        let run = session.newRunID()
        let report = session.notifier(for: run, entry.runbook.name, entry.runbook.report, action: "run")
        let lock: RunLock
        do { lock = try session.lock(for: run, runbook: entry.runbook.name) } catch {
            if (error as? JournalError)?.code == .locked { await report.skipped() }
            throw error
        }
        defer { lock.release() }
        var following: FollowingRun?
        try await report.follow(since: began) {
            let given = try inputs.values()
            let plan =
                try await yes
                ? session.planPatiently(entry, inputs: given, scope: scope, checks: checks)
                : session.plan(entry, inputs: given, scope: scope, checks: checks)
            following = FollowingRun(after: plan, of: entry.runbook)
            return try await RunFlow(
                session: session,
                view: view,
                asks: !yes,
                takesOver: ownership.takeOver,
                following: following
            )
            .execute(plan, run: run, since: began, report)
        }
        return following
    }
}

/// From a plan to the end of its run: refuse, show, ask, execute, summarise.
struct RunFlow: Sendable {
    let session: RunSession
    let view: RunView
    let asks: Bool
    var takesOver = false
    /// What the command goes on to when this run is done.
    var following: FollowingRun?

    func execute(_ plan: Plan, run: RunID, since began: Duration, _ report: Notifier) async throws -> RunOutcome {
        let id = ContentHash(of: try plan.bytes()).text
        try view.show(plan, id: id, earlier: session.usualDuration(of: plan))
        guard plan.obstacles.isEmpty else {
            RunView.showObstacles(of: plan)
            let causes = SharedCauses(plan.cluster).merged(plan.obstacles)
            return RunOutcome(.mostSevere(causes.map(\.code)), "refused", problems: causes)
        }
        if asks, !Terminal.confirm("Execute this plan on cluster \(plan.cluster.id)?") {
            throw RunOutcome.notConfirmed
        }
        await report.started()
        let ending = try await session.execute(plan, as: run, takingOver: takesOver, noting: following?.note)
        return try finish(ending, plan: plan, run: run, since: began)
    }

    func finish(_ ending: Executor.Ending, plan: Plan, run: RunID, since began: Duration) throws -> RunOutcome {
        let recorded = try JournalReader.verify(session.state.folder(of: run))
        let facts = RunSummary.facts(of: plan, recorded.state)
        let sessions = recorded.state.sessions
        let own = session.surroundings.time.uptime - began
        let time = RunTime(took: sessions > 1 ? recorded.duration ?? own : own, sessions: sessions)
        try view.show(ending, of: plan, run: run, facts: facts, time)
        if ending.result == .partial { try FollowingRun(notedIn: recorded)?.announce() }
        let causes = SharedCauses(plan.cluster).merged(ending.problems)
        var outcome = RunOutcome(ending.exitCode, ending.spokenResult, problems: causes, facts: facts)
        outcome.certificates =
            plan.steps.compactMap { recorded.state[$0.id]?.output.flatMap(CertificateExpiry.noted) }.first
        return outcome
    }
}

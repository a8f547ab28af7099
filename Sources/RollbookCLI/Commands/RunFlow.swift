import ClusterModel
import ClusterSteps
import Journal
import RunEngine

/// From a plan to the end of its run: refuse, show, ask, execute, summarise.
struct RunFlow: Sendable {
    let session: RunSession
    let view: RunView
    let asks: Bool
    var takesOver = false
    /// The run that the command starts when this run is done.
    var following: FollowingRun?

    func execute(
        _ plan: Plan,
        holding lock: ClusterLock,
        since began: Duration,
        _ report: Notifier
    ) async throws -> RunOutcome {
        let id = ContentHash(of: try plan.bytes()).text
        try view.show(plan, id: id, earlier: session.usualDuration(of: plan))
        guard plan.obstacles.isEmpty else {
            RunView.showObstacles(of: plan)
            let causes = SharedCauses(plan.cluster).merged(plan.obstacles)
            return RunOutcome(.mostSevere(causes.map(\.code)), "refused", problems: causes)
        }
        if asks { try await confirm(plan, releasing: lock) }
        await report.started()
        let ending = try await session.execute(plan, as: lock.run, takingOver: takesOver, noting: following?.note)
        if plan.isOnlyBackup { removeOldRuns(of: plan) }
        return try finish(ending, plan: plan, run: lock.run, since: began)
    }

    /// The lock is free while the question is open, because an operator who has gone home must not stop the backups.
    private func confirm(_ plan: Plan, releasing lock: ClusterLock) async throws {
        let earlier = try session.state.outlines(of: plan.cluster.id)
        lock.release()
        guard Terminal.confirm("Execute this plan on cluster \(plan.cluster.id)?") else {
            throw RunOutcome.notConfirmed
        }
        try await lock.take()
        try Staleness(session: session).checkOnlyBackupsRan(since: earlier, plan)
    }

    private func removeOldRuns(of plan: Plan) {
        do {
            try OldBackupRuns(state: session.state, backups: session.localBackups, runbook: plan.runbook).remove()
        } catch {
            let why = (error as? any OperatorMessageConvertible)?.operatorMessage.event ?? "\(error)"
            Terminal.error("rollbook: warning: the journals of old backups were not removed: \(why)".escapedOnOneLine)
        }
    }

    func finish(_ ending: Executor.Ending, plan: Plan, run: RunID, since began: Duration) throws -> RunOutcome {
        let recorded = try JournalReader.verify(session.state.folder(of: run))
        let summary = RunSummary(plan, recorded, isBackup: plan.isOnlyBackup)
        let sessions = recorded.state.sessions
        let own = session.surroundings.time.uptime - began
        let time = RunTime(took: sessions > 1 ? recorded.duration ?? own : own, sessions: sessions)
        try view.show(ending, of: plan, run: run, summary, time)
        if ending.result == .partial { try FollowingRun(notedIn: recorded)?.announce() }
        let causes = SharedCauses(plan.cluster).merged(ending.problems)
        var outcome = RunOutcome(ending.exitCode, ending.spokenResult, problems: causes, facts: summary.facts)
        outcome.certificates =
            plan.steps.compactMap { recorded.state[$0.id]?.output.flatMap(CertificateExpiry.noted) }.first
        return outcome
    }
}

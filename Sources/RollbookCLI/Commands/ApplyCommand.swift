import ArgumentParser
import ClusterModel
import Journal
import RunEngine

/// `apply plan.json`: executes a saved plan, once, if nothing it was made from has changed.
struct ApplyCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "apply",
        abstract: "Execute a saved plan; refused if it is out of date, altered or already applied."
    )

    @Argument(help: "File written by `rollbook plan RUNBOOK --out FILE`.") var plan: String
    @OptionGroup var cluster: ClusterOptions
    @Option(help: "Refuse unless the plan has this id (sha256:…).") var expect: String?
    @OptionGroup var ownership: OwnershipOptions
    @OptionGroup var progress: ProgressOptions
    @Flag(name: .shortAndLong, help: "Do not ask.") var yes = false

    func run() async throws {
        let surroundings = try Surroundings.current()
        let began = surroundings.time.uptime
        var start = RunStart(surroundings: surroundings, options: cluster, action: "apply", runbook: plan)
        let stored = try await start.reportingFailure { try SavedPlan.read(plan) }
        let (saved, id) = (stored.plan, stored.id)
        start.known = (saved.runbook, saved.report)
        let session = try await start.reportingFailure { try self.session(for: id, surroundings) }
        let lock = session.lock(for: .init(name: saved.runbook, isBackup: saved.report == .backup))
        let report = session.notifier(for: lock, saved.runbook, saved.report, action: "apply")
        try await report.follow(since: began, asks: !yes, holding: lock) {
            try Staleness(session: session).check(saved, id: id)
            return try await RunFlow(session: session, view: session.view, asks: !yes, takesOver: ownership.takeOver)
                .execute(saved, holding: lock, since: began, report)
        }
        // The operator approved only the saved plan, not the upgrade to the next minor version.
        guard let entry = try? session.source.find(saved.bindings.runbookFile ?? saved.runbook) else { return }
        FollowingRun(after: saved, of: entry.runbook)?.announce()
    }

    private func session(for id: String, _ surroundings: Surroundings) throws -> RunSession {
        if let expect, expect != id {
            throw OperatorMessage(
                .integrity,
                at: plan,
                "its id is \(id), expected \(expect)",
                state: "Nothing was sent"
            )
        }
        guard yes || surroundings.asksOnTerminal else {
            throw OperatorMessage(
                .refused,
                "there is no terminal to ask for confirmation",
                next: "rollbook apply \(plan) --yes"
            )
        }
        let context = try ClusterContext.load(cluster, surroundings)
        let view = RunView(cluster.state, surroundings, progress.progress)
        let person = PersonAtTerminal(surroundings, mayAsk: !yes)
        return try RunSession(context, stateOption: cluster.state.stateDir, view: view, person: person)
    }
}

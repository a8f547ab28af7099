package import ClusterModel
import Journal

extension Executor {
    /// Abandons the run: rolls back what can be rolled back, newest first, and starts nothing else.
    ///
    /// First finds the outcome of every step that has none; while an outcome stays unknown, nothing is rolled back. On each host, the
    /// rollback stops at a step that cannot be undone, because that step may need the earlier changes. Only preparations and steps that did
    /// not change the host are still undone. If the step that cannot be undone is part of an outage of the whole cluster, its result needs
    /// all hosts: then only the steps of the outage are rolled back, so that what was stopped runs again.
    ///
    /// Each undo is recorded like any step, so the rollback may be interrupted and started again. An undo that fails stops the run. An undo
    /// that ends `partial` left something on purpose: that is reported, and the rollback continues.
    ///
    /// In the place of a step that opened a pair, the step that closes it runs: see `StepPairing`.
    package func abandon() async throws -> Ending {
        var executor = self
        executor.isAbandoning = true
        return try await executor.session { try await executor.rollBack() }
    }

    private func rollBack() async throws -> Ending {
        let unknown = try await findOutcomes()
        guard unknown.isEmpty else { return try await holdRollback(unknown) }
        var stopped: [HostName: OperatorMessage] = [:]
        var kept: [OperatorMessage] = []
        var outageHasEnded = false
        for step in plan.steps.reversed() {
            if stop.requested != nil { return try await end([], isHeld: true) }
            guard let known = journal.state[step.id] else { continue }
            if let closing = unfinishedClosing(of: step), let failure = try await close(step, with: closing) {
                guard failure.code == .partial else { return try await holdRollback([failure]) }
                kept.append(failure)
            }
            switch step.reversal {
            case .nothingToUndo: continue
            case .irreversible(let reason):
                guard stopped[step.host] == nil, known.intent != nil, known.phase == .ok || known.phase == .failed
                else {
                    continue
                }
                stopped[step.host] = OperatorMessage(
                    .partial,
                    at: "\(step.host)/\(step.kind)",
                    "it cannot be undone: \(reason)",
                    state: step.outage == true
                        ? "The run's earlier changes stay on all hosts; what it stopped is started again"
                        : "The run's earlier changes on \(step.host) stay"
                )
                if step.outage == true { outageHasEnded = true }
            case .undoable:
                guard known.phase == .ok, !outageHasEnded || step.outage == true else { continue }
                if stopped[step.host] != nil, try isGround(step) { continue }
                guard let failure = try await undo(step, known) else { continue }
                guard failure.code == .partial else { return try await holdRollback([failure]) }
                kept.append(failure)
            }
        }
        let left = plan.cluster.hosts.compactMap { stopped[$0.name] } + kept
        return try await finish(.abandoned, ExitCode.mostSevere(left.map(\.code)), left)
    }

    /// Stops the rollback, and names the closing steps that it has not reached, because their host may never come back.
    private func holdRollback(_ problems: [OperatorMessage]) async throws -> Ending {
        let left = unfinishedClosings.filter { journal.state[$0.id]?.intent == nil }.map { closing in
            OperatorMessage(
                .partial,
                at: "\(closing.host)/\(closing.kind)",
                "step \(closing.id) has not run yet",
                next:
                    "if \(closing.host) does not come back, run the step's command by hand; the inventory's hooks have it"
            )
        }
        return try await end(problems + left, isHeld: true)
    }

    /// The steps that still have to close what others have opened.
    var unfinishedClosings: [PlannedStep] { plan.steps.compactMap(unfinishedClosing) }

    /// Whether later steps on the host may depend on this step.
    private func isGround(_ step: PlannedStep) throws -> Bool {
        let traits = try registry.step(step.kind, step.parameters).traits
        return traits.changesHost && traits.purpose != .preparation
    }

    /// The step that still has to close what this step has opened, or may have.
    private func unfinishedClosing(of step: PlannedStep) -> PlannedStep? {
        guard mayHaveActed(step), case .opens(let name) = traits(of: step)?.pairing else { return nil }
        let later = lanes[step.stage...].flatMap { $0[step.host] ?? [] }.drop { $0.id != step.id }
        guard let closing = later.first(where: { traits(of: $0)?.pairing == .closes(name) }) else { return nil }
        return journal.state[closing.id]?.isSatisfied == true ? nil : closing
    }

    /// Runs the closing step under its own id, so that its operation record keeps it from running twice.
    private func close(_ opening: PlannedStep, with closing: PlannedStep) async throws -> OperatorMessage? {
        // A recorded undo forbids `resume`, which would take the host out of service with the closing step already done.
        let undoing = try opening.undoing
        if journal.state[undoing.id] == nil {
            try turn(for: undoing).record(.skipped, "\(closing.id) runs instead", attempt: 1)
        }
        var executor = self
        executor.retry = [closing.id]
        let state = journal.state[closing.id]
        guard let failure = try await executor.turn(for: closing).named({ try await $0.take(from: state) }) else {
            return nil
        }
        guard journal.state[closing.id]?.phase == .failed else {
            return OperatorMessage(
                failure.code == .security ? .security : .outcomeUnknown,
                at: failure.place,
                failure.event,
                state: "The rollback stopped here; the run's earlier changes are still in place",
                next: "fix the cause, then rollbook abandon \(run)"
            )
        }
        // The plan's command cannot be edited. If a failure stopped the rollback, a wrong command would stop it forever.
        return OperatorMessage(
            .partial,
            at: failure.place,
            failure.event,
            state: failure.state,
            next: "fix the cause, then run that command by hand"
        )
    }

    /// Asks hosts and steps for the outcome of every started step, and returns the outcomes that stay unknown.
    private func findOutcomes() async throws -> [OperatorMessage] {
        var problems: [OperatorMessage] = []
        for step in plan.steps {
            guard let state = journal.state[step.id], state.needsProbe else { continue }
            let turn = try turn(for: step)
            if case .settled(let failure?) = try await turn.named({ try await $0.recover(attempt: state.attempt) }),
                journal.state[step.id]?.needsProbe ?? false
            {
                problems.append(failure)
            }
        }
        return problems
    }

    private func undo(_ step: PlannedStep, _ known: StepState) async throws -> OperatorMessage? {
        let planned = try step.undoing
        let state = journal.state[planned.id]
        if state?.isSatisfied ?? false { return nil }
        if let state, state.needsProbe {
            try journal.append(
                .stepProbe(
                    StepProbe(
                        step: planned.id,
                        attempt: state.attempt,
                        finding: .notDone,
                        detail: "an undo is simply done again"
                    )
                )
            )
        }
        var turn = try turn(for: planned)
        turn.undoing = try outputs.output(of: known) ?? .null
        let attempt = (state?.attempt ?? 0) + 1
        guard let failure = try await turn.named({ try await $0.perform(attempt: attempt) }) else { return nil }
        if failure.code == .partial { return failure }
        return OperatorMessage(
            .outcomeUnknown,
            at: "\(step.host)/\(step.kind)",
            "it could not be undone: \(failure.event)",
            state: "The rollback stopped here; the run's earlier changes are still in place",
            next: "fix the cause, then rollbook abandon \(run)"
        )
    }

    private func turn(for step: PlannedStep) throws -> StepAttempt {
        StepAttempt(
            executor: self,
            planned: step,
            typed: try registry.step(step.kind, step.parameters),
            place: "\(step.host)/\(step.kind)",
            link: VerifiedConnections(connections, plan: plan)
        )
    }
}

extension PlannedStep {
    /// Under which the journal records the undo of this step; nil if that id would be too long.
    package var undoID: StepID? { StepID("undo.\(id.text)") }

    /// The undo of this step as a step of its own, repeatable by contract.
    fileprivate var undoing: PlannedStep {
        get throws {
            guard let id = undoID else {
                throw OperatorMessage(.fault, at: id.text, "its undo cannot be named")
            }
            return PlannedStep(
                id: id,
                stage: stage,
                host: host,
                kind: kind,
                parameters: parameters,
                stepClass: .idempotent,
                reversal: .nothingToUndo,
                takesHostAway: takesHostAway,
                outage: outage,
                decision: .change([]),
                preconditions: []
            )
        }
    }
}

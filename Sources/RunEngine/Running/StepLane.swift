import ClusterModel
import Journal
import RemoteShell

/// The steps of one stage on one host, one after another.
///
/// A failure on another host never leaves this host half done. A lane counts as started from its first step that prepared the host (out of
/// the load balancers, cordoned, drained) until the last step that returns the host to service.
///
/// | what happened | a lane that has not started | a started lane |
/// |---|---|---|
/// | another host failed, or the outcome of a step there is not known | stops | continues to its end |
/// | the run is asked to stop | stops after the present step | returns the host to service if only that is left, else stops |
/// | a host's identity is in doubt, or another admin machine took over | stops | stops |
///
/// If a started lane stops, as that of a failed host does, the host stays prepared for `resume`; `abandon` rolls that back.
struct StepLane {
    let executor: Executor
    let host: HostName
    let stage: Int
    let budget: FailureLimit

    /// Returns why the lane failed, or nil if all its steps are satisfied or were not allowed to start.
    ///
    /// - Throws: only when the journal cannot be written.
    func run() async throws -> OperatorMessage? {
        let steps = executor.steps(ofStage: stage, on: host)
        try forgetExpiredResults(among: steps)
        for (index, step) in steps.enumerated() {
            let state = executor.journal.state[step.id]
            if let state, state.isSatisfied { continue }
            guard mayContinue(before: steps[index...], after: steps[..<index]) else { return nil }
            let place = "\(host)/\(step.kind)"
            let typed: any Step
            do { typed = try executor.registry.step(step.kind, step.parameters) } catch {
                return StepFailure(error, place: place).message
            }
            let turn = StepAttempt(
                executor: executor,
                planned: step,
                typed: typed,
                place: place,
                link: VerifiedConnections(
                    executor.connections,
                    plan: executor.plan,
                    trustsSession: !typed.traits.changesHost
                )
            )
            guard let failure = try await turn.named({ try await $0.take(from: state) }) else { continue }
            let isReturning = typed.traits.purpose == .restoration
            guard !isReturning, isOutOfService(before: steps[index...], after: steps[..<index]) else { return failure }
            return failure.completed(state: "The host stays out of service")
        }
        return nil
    }

    /// What an earlier session found may be a day old, so it does not let a host leave service now.
    private func forgetExpiredResults(among steps: [PlannedStep]) throws {
        let state = executor.journal.state
        let isFinished = steps.allSatisfy { state[$0.id]?.isSatisfied ?? false }
        guard !isFinished else { return }
        for step in steps.reversed() {
            if executor.mayHaveActed(step), executor.changesHost(step) { return }
            guard let known = state[step.id], known.phase == .ok, executor.traits(of: step)?.expires == true else {
                continue
            }
            let detail = "the host has not changed since, so it is checked again"
            try executor.journal.append(
                .stepProbe(StepProbe(step: step.id, attempt: known.attempt, finding: .notDone, detail: detail))
            )
        }
    }

    /// Whether the next step may begin, by the table above.
    private func mayContinue(before rest: ArraySlice<PlannedStep>, after done: ArraySlice<PlannedStep>) -> Bool {
        let isStopping = executor.stop.requested != nil
        guard isStopping || budget.isExhausted else { return true }
        guard budget.hold < .everything, isOutOfService(before: rest, after: done) else { return false }
        return !isStopping || purposes(ofOpen: rest).allSatisfy { $0 == .restoration }
    }

    private func isOutOfService(before rest: ArraySlice<PlannedStep>, after done: ArraySlice<PlannedStep>) -> Bool {
        let state = executor.journal.state
        let isPrepared = done.contains { step in
            guard state[step.id]?.phase == .ok, let traits = executor.traits(of: step) else { return false }
            return traits.purpose == .preparation && traits.changesHost
        }
        return isPrepared && purposes(ofOpen: rest).contains(.restoration)
    }

    private func purposes(ofOpen steps: ArraySlice<PlannedStep>) -> [StepPurpose?] {
        let state = executor.journal.state
        return steps.filter { !(state[$0.id]?.isSatisfied ?? false) }.map { executor.traits(of: $0)?.purpose }
    }
}

/// One step whose turn it is: what has to be known before it may be performed.
struct StepAttempt {
    let executor: Executor
    let planned: PlannedStep
    let typed: any Step
    /// `master2/kubelet.upgrade`, for messages.
    let place: String
    let link: VerifiedConnections
    /// The step's output, when this turn is to undo it.
    var undoing: JSONValue?
    /// Holds the facts on which the step was last decided, if that was at this turn.
    let decided = DecidedFacts()

    var target: StepTarget {
        StepTarget(
            host: executor.plan.cluster.host(named: planned.host),
            cluster: executor.plan.cluster,
            without: executor.plan.without ?? [],
            report: executor.plan.report
        )
    }

    var mayRepeat: Bool { planned.stepClass == .read || planned.stepClass == .idempotent }

    /// Sends the commands of `work` in the name of this step.
    func named<Value>(_ work: (StepAttempt) async throws -> Value) async rethrows -> Value {
        try await CommandOrigin.$step.withValue(planned.id) { try await work(self) }
    }

    /// Brings the step to its end, or returns why not.
    func take(from state: StepState?) async throws -> OperatorMessage? {
        if let state, state.needsProbe {
            switch try await recover(attempt: state.attempt) {
            case .settled(let failure): return failure
            case .again: break
            }
        }
        let attempt = (state?.attempt ?? 0) + 1
        switch planned.decision {
        case .blocked(let message):
            let complete = message.completed(place: place)
            if state == nil { try record(.refused, complete.event, attempt: attempt) }
            return complete
        case .noop(let reason):
            try record(.skipped, reason, attempt: attempt)
            return nil
        case .warning(let reason, let next):
            try record(.skipped, reason.followed(by: next), attempt: attempt)
            return nil
        case .change, .unknown: break
        }
        if let state, state.phase == .failed, !mayRepeat, !executor.retry.contains(planned.id) {
            return retryable(
                OperatorMessage(
                    .stepFailed,
                    at: place,
                    state.outcome?.message ?? "it failed",
                    state: "Rollbook does not retry this step automatically"
                )
            )
        }
        let isUntested = typed.traits.testsOnRetry && state?.intent != nil
        if let stale = await staleness() {
            let isRepetition = (mayRepeat || executor.retry.contains(planned.id)) && state?.intent != nil
            guard isRepetition || stale.isDoneAlready else {
                try record(.refused, stale.message.event, attempt: attempt)
                return stale.message
            }
            // An earlier attempt of this step may have changed the fact, so the current decision counts.
            switch stale.decision {
            case .noop where isUntested: break
            case .noop(let reason), .warning(let reason, _):
                try record(.skipped, reason, attempt: attempt)
                return nil
            case .blocked, .blockedUntil: return stale.message
            case .change, .unknown: break
            }
        }
        if case .unknown = planned.decision {
            switch await decideAtItsTurn().decision {
            case .noop where isUntested: break
            case .noop(let reason), .warning(let reason, _):
                try record(.skipped, reason, attempt: attempt)
                return nil
            case .blocked(let message), .blockedUntil(_, let message):
                try record(.refused, message.event, attempt: attempt)
                return message.completed(place: place)
            case .change, .unknown: break
            }
        }
        return try await perform(attempt: attempt)
    }

    /// Records an outcome of a step for which nothing was sent.
    func record(_ result: StepOutcome.Result, _ why: String, attempt: Int) throws {
        try executor.journal.append(
            .stepOutcome(StepOutcome(step: planned.id, attempt: attempt, result: result, message: why))
        )
        executor.events(
            .stepEnded(
                planned.id,
                host: planned.host,
                kind: planned.kind,
                result: result,
                message: why,
                duration: .zero
            )
        )
    }
}

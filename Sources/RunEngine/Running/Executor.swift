package import ClusterModel
package import Journal
import RemoteShell

/// Executes a plan, and only that plan: every choice was made when it was planned.
///
/// Guarantees: an intent is durable before anything is sent; an outcome is durable before anything that depends on it
/// begins; when nothing can be recorded, nothing is sent. The same function runs a new plan and resumes one, for what
/// is left to do is read from the recorder's state.
package struct Executor: Sendable {
    let plan: Plan
    let planID: ContentHash
    package let run: RunID
    let registry: StepRegistry
    let connections: any HostConnections
    package let journal: any RunJournal
    let outputs: any OutputStore
    let services: StepServices
    let time: any TimeSource
    package let stop: StopRequest
    /// Hosts at the same time where the plan sets no lower limit; at least 1.
    let parallel: Int
    let events: @Sendable (RunEvent) -> Void
    /// Ownership of the hosts; without a fence, the run is not kept apart from the runs of other admin machines.
    package var fence: ClusterFence?
    /// Failed steps that an operator wants to retry, although they are not retried automatically.
    package var retry: Set<StepID> = []
    /// Another build made the plan: its steps may have read other facts, and sent other scripts, than they do now.
    package var isPlanOfAnotherBuild = false
    /// Without a source, the run does not compare the cluster's health.
    package var health: (any HealthSource)?
    /// Without a source, the comparison of health leaves out the applications.
    package var applications: (any ApplicationSource)?
    let applicationHistory: ApplicationHistory
    /// What earlier sessions have recorded about the cluster's health.
    let history: HealthHistory
    /// The guesses and findings that the plan or a `resume` has named.
    let ignored: IgnoredNames
    /// Steps with an attempt that failed, or that an operator had to resolve; the journal's state knows only the newest attempt.
    private let partlyDone: Set<StepID>
    /// Whether the session only rolls back, and starts no new step.
    var isAbandoning = false
    /// The steps of each stage by host, in plan order.
    let lanes: [[HostName: [PlannedStep]]]

    package init(
        plan: Plan,
        planID: ContentHash,
        run: RunID,
        registry: StepRegistry,
        connections: any HostConnections,
        journal: any RunJournal,
        outputs: any OutputStore,
        services: StepServices,
        time: any TimeSource,
        stop: StopRequest,
        parallel: Int,
        earlier records: [JournalRecord] = [],
        events: @escaping @Sendable (RunEvent) -> Void
    ) {
        self.plan = plan
        self.planID = planID
        self.run = run
        self.registry = registry
        self.connections = connections
        self.journal = journal
        self.outputs = outputs
        history = HealthHistory(records)
        applicationHistory = ApplicationHistory(records)
        ignored = history.ignoredNames(in: plan)
        partlyDone = Set(
            records.compactMap { record in
                switch record.event {
                case .stepOutcome(let outcome) where outcome.result == .failed: outcome.step
                case .stepResolved(let resolved): resolved.step
                default: nil
                }
            }
        )
        var services = services
        services.add(ignored)
        self.services = services
        self.time = time
        self.stop = stop
        self.parallel = max(1, parallel)
        self.events = events
        var lanes = plan.stages.map { _ in [HostName: [PlannedStep]]() }
        for step in plan.steps where lanes.indices.contains(step.stage) {
            lanes[step.stage][step.host, default: []].append(step)
        }
        self.lanes = lanes
    }

    /// How a session of a run ended.
    package struct Ending: Sendable {
        package let result: RunEnd.Result
        package let exitCode: ExitCode
        /// What went wrong, in inventory order within each stage.
        package let problems: [OperatorMessage]
        /// No step that changes a host has started, so a new run can replace this one.
        package let isUntouched: Bool
        /// The command that a held run goes on with; nil for a run that has ended.
        package let nextCommand: String?
    }

    /// Does what is left to do, and records the end.
    ///
    /// - Throws: when the journal cannot be written, and `Detached` when cancelled; then nothing more was sent.
    package func execute() async throws -> Ending { try await session { try await continueRun() } }

    /// Owns the hosts while `work` runs, and detaches at once when cancelled.
    func session(_ work: () async throws -> Ending) async throws -> Ending {
        try await CommandOrigin.$run.withValue(run) { try await owningHosts(work) }
    }

    private func owningHosts(_ work: () async throws -> Ending) async throws -> Ending {
        do {
            if let fence, !fence.hosts.isEmpty {
                do { try await fence.claimAll(epoch: journal.state.epoch ?? 0) } catch let message as OperatorMessage {
                    return try await end([message], isHeld: true)
                }
            }
            return try await work()
        } catch is CancellationError {
            let signal = stop.requested ?? .terminate
            try journal.append(.runInterrupted(RunInterrupted(signal: signal)))
            let state = journal.state
            throw Detached(signal: signal, running: plan.steps.filter { state[$0.id]?.phase == .started })
        }
    }

    /// Whether a host is left in a state that only this run can explain.
    private var holdsHosts: Bool {
        let state = journal.state
        return plan.steps.contains { step in
            guard let known = state[step.id], known.intent != nil, known.phase != .refused else { return false }
            return changesHost(step)
        }
    }

    func traits(of step: PlannedStep) -> StepTraits? { (try? registry.step(step.kind, step.parameters))?.traits }

    func changesHost(_ step: PlannedStep) -> Bool { traits(of: step)?.changesHost ?? true }

    /// Whether any attempt of a step may have done all or a part of its work.
    func mayHaveActed(_ step: PlannedStep) -> Bool {
        guard let known = journal.state[step.id] else { return false }
        return known.needsProbe || known.phase == .ok || known.phase == .failed || partlyDone.contains(step.id)
    }

    /// The steps of one host in a stage, in plan order.
    func steps(ofStage index: Int, on host: HostName) -> [PlannedStep] { lanes[index][host] ?? [] }

    /// Records how the session ends: `done` only if every step is done, `held` while an outcome is not known.
    func end(_ problems: [OperatorMessage], isHeld: Bool) async throws -> Ending {
        let state = journal.state
        let isUndecided = plan.steps.contains { state[$0.id]?.needsProbe ?? false }
        let left = plan.steps.count { !(state[$0.id]?.isSatisfied ?? false) }
        var problems = problems
        let result: RunEnd.Result
        var code = ExitCode.mostSevere(problems.map(\.code) + (isUndecided ? [.outcomeUnknown] : []))
        if let signal = stop.requested {
            events(.stopping(signal: signal))
            try journal.append(.runInterrupted(RunInterrupted(signal: signal)))
            result = .held
            if !isUndecided { code = signal.exitCode }
        } else if isHeld || isUndecided {
            result = .held
        } else if !problems.isEmpty {
            result = .partial
        } else if left == 0 {
            result = .done
        } else {
            let message = OperatorMessage(.fault, "\(left) steps of the plan were not executed")
            (result, code, problems) = (.held, message.code, [message])
        }
        return try await finish(result, code, problems)
    }

    /// Releases the hosts, then records the end.
    ///
    /// In this order, a process that dies in between leaves a run that can be resumed, never hosts owned by a run that is over.
    func finish(_ result: RunEnd.Result, _ code: ExitCode, _ problems: [OperatorMessage]) async throws -> Ending {
        if let fence, result != .held || !holdsHosts { await fence.release() }
        let advised = problems.map { advising($0, after: result) }
        let next = result == .held ? nextCommand(after: problems) : nil
        var summary = ["problems": try JSONValue(encoding: advised)]
        summary["next"] = next.map(JSONValue.string)
        try journal.append(
            .runEnd(RunEnd(result: result, exitCode: code, summary: .object(summary)))
        )
        return Ending(
            result: result,
            exitCode: code,
            problems: advised,
            isUntouched: !holdsHosts,
            nextCommand: next
        )
    }
}

extension RunInterrupted.Signal {
    /// The exit code of a process that this signal stopped.
    package var exitCode: ExitCode {
        switch self {
        case .hangUp: .hungUp
        case .interrupt: .interrupted
        case .terminate: .terminated
        }
    }
}

package import ClusterModel
import Journal
package import RemoteShell

/// What a step may use while it acts.
package struct StepContext: Sendable {
    package let target: StepTarget
    package let run: RunID
    package let plan: PlanSummary
    package let step: StepID
    package let attempt: Int
    package let facts: any FactReader
    let history: RunHistory
    package let services: StepServices
    package let time: any TimeSource
    /// Says in a few words what is going on; shown beside the host while the step runs.
    package let progress: @Sendable (String) -> Void
    /// Shows a warning at once, and keeps it for the run's result.
    let warn: @Sendable (StepWarning) -> Void
    /// The run's fence number; nil for a step that needs none.
    package let epoch: Int?
    let connections: VerifiedConnections
    let operations: OperationLedger
    /// What was read just before the step began, to check its plan; nil if nothing was.
    var decidedOn: FactCache?
    /// Takes the place of the connection to the step's host.
    var adminMachine: (any AdminMachine)?

    /// The connection to the step's host; the same for all steps of a run.
    package var connection: any HostConnection {
        get async throws {
            if let adminMachine { return adminMachine }
            guard let host = target.host else { throw StepFault("a step on the admin machine has no connection") }
            return try await connections.connection(to: host)
        }
    }

    package func connection(to host: Host) async throws -> any HostConnection {
        try await connections.connection(to: host)
    }

    /// Reports the warnings that a script has printed on standard error.
    package func reportWarnings(in errorText: String, on host: HostName) {
        StepWarning.all(in: errorText, on: host).forEach(warn)
    }

    /// The index of the step's stage in the plan.
    package var stage: Int { history.stage }

    private var plannedStage: PlannedStage? {
        history.plan.stages.indices.contains(stage) ? history.plan.stages[stage] : nil
    }

    /// The hosts of the step's stage, in the order of their turns.
    package var turns: [HostName] { plannedStage?.batches.flatMap(\.self) ?? [] }

    /// The other hosts of this stage on which a step of the same kind and parameters had work, and has succeeded.
    package var hostsThatDidTheSame: [HostName] {
        let steps = history.plan.steps(ofStage: stage)
        guard let own = steps.first(where: { $0.id == step }) else { return [] }
        let same = steps.filter { $0.kind == own.kind && $0.parameters == own.parameters && $0.host != own.host }
        return same.filter { history.state[$0.id]?.phase == .ok }.map(\.host)
    }

    /// Whether the plan has a step of this kind with something to do, in a later stage than this one.
    package func isFollowed(by kind: String) -> Bool {
        history.plan.steps.contains { $0.kind == kind && $0.stage > stage && !$0.decision.isNothingToDo }
    }

    /// The kinds of the steps that follow this one in its host's turn.
    package var restOfTurn: [String] {
        let turn = history.plan.steps(ofStage: stage).filter { $0.host == target.name }
        return turn.drop { $0.id != step }.dropFirst().map(\.kind)
    }

    /// Whether a gate of this kind follows each batch of the step's stage.
    package func hasGate(_ kind: String) -> Bool {
        plannedStage?.gates.contains { $0.kind == kind } ?? false
    }

    /// What is known of the steps of these kinds, up to the stage of this one, in plan order.
    ///
    /// - Throws: when a recorded output cannot be read back.
    package func results(of kinds: String...) throws -> [StepResult] {
        try history.results(ofKinds: Set(kinds), before: step, through: history.stage)
    }

    /// Facts read again, for what the step itself has changed meanwhile.
    package func freshFacts() -> any FactReader {
        let cache = FactCache(cluster: target.cluster, connections: connections, parallel: 1)
        return RecordingFactReader(cluster: target.cluster, cache: cache, views: services)
    }

    /// Facts read again, these of them at once and in one round trip for each host.
    package func freshFacts(readingAhead wanted: [FactRequest]) async -> any FactReader {
        let cache = FactCache(cluster: target.cluster, connections: connections, parallel: 32, time: time)
        await cache.prefetch(wanted)
        return RecordingFactReader(cluster: target.cluster, cache: cache, views: services)
    }

    /// The facts from just before the step began; those of `wanted` that were not read then are read now.
    package func factsAtStart(readingAhead wanted: [FactRequest] = []) async -> any FactReader {
        guard let decidedOn else { return await freshFacts(readingAhead: wanted) }
        await decidedOn.prefetch(wanted)
        return RecordingFactReader(cluster: target.cluster, cache: decidedOn, views: services)
    }

    /// What is known of the steps of these kinds in all stages, in plan order: when a run is resumed, a later stage may have its
    /// outcomes before this one.
    ///
    /// - Throws: when a recorded output cannot be read back.
    package func resultsOfAllStages(of kinds: String...) throws -> [StepResult] {
        try history.results(ofKinds: Set(kinds), before: step, through: .max)
    }

    /// Forgets the connection to the step's host after its link was lost; the next one is recreated, and checked again.
    package func reconnect() async { await connections.drop(target.name) }

    /// Whether the step only runs to get the outcome of an earlier session's operation; if there is none, it is performed again.
    package var isAttaching: Bool { operations.onlyLooks }

    /// An operation of this attempt began, and its host was restarted since: the boot ids differ.
    package var hostWasRestarted: Bool { operations.wasRestarted }

    /// Decodes a service that the composition root provides.
    package func service<Service>(_ type: Service.Type) throws -> Service { try services.get(type) }
}

/// The run so far; read only when a step asks, for most never do.
struct RunHistory: Sendable {
    let plan: Plan
    let state: RunState
    let outputs: any OutputStore
    /// Stage of the step or the gate that asks.
    let stage: Int

    func results(ofKinds kinds: Set<String>, before asking: StepID?, through last: Int) throws -> [StepResult] {
        try plan.steps.compactMap { step in
            guard kinds.contains(step.kind), step.stage <= last, step.id != asking, let known = state[step.id],
                !known.needsProbe
            else { return nil }
            return StepResult(
                step: step.id,
                stage: step.stage,
                kind: step.kind,
                host: step.host,
                succeeded: known.isSatisfied,
                wasSkipped: known.phase == .skipped,
                output: try outputs.output(of: known) ?? .null,
                message: known.outcome?.message
            )
        }
    }
}

/// What is known of a step that has its outcome.
package struct StepResult: Sendable, Hashable {
    package let step: StepID
    /// The index of its stage in the plan.
    package let stage: Int
    package let kind: String
    package let host: HostName
    /// Done, or nothing to do.
    package let succeeded: Bool
    package let wasSkipped: Bool
    package let output: JSONValue
    package let message: String?
}

/// What a step may know of the plan it is part of.
package struct PlanSummary: Sendable, Hashable {
    package let id: String
    package let runbook: String
    package let program: String
    /// Conditions the run began under.
    package let gates: [PlannedGate]
}

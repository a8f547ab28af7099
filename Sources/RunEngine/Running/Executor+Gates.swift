import ClusterModel
import Journal

extension Executor {
    /// How many times in a row the gates must be open.
    private static let goodReads = 3
    /// Kept short, because every batch waits for it twice.
    ///
    /// A gate that needs something to be healthy for a while checks that itself. It knows since when that is so, and does not wait again
    /// for time that has already passed.
    private static let timeBetweenReads = Duration.seconds(2)
    static let gateDeadline = Duration.seconds(600)

    /// The first closed condition of a stage that is about to start, or nil if all are open; temporary failures are checked again.
    ///
    /// An interrupted step may still keep its host down, as a reboot does, so the conditions then get as long as a gate.
    func closedRequirement(of stage: PlannedStage, at index: Int) async throws -> OperatorMessage? {
        let state = journal.state
        let isInterrupted = plan.steps.contains {
            $0.stage == index && state[$0.id]?.needsProbe == true && changesHost($0)
        }
        var again = SecondLook(time: time, atLeast: isInterrupted ? Self.gateDeadline : .zero)
        while true {
            let facts = await freshFacts(for: stage.require)
            var closed: OperatorMessage?
            for gate in stage.require where closed == nil {
                let look = try await look(at: gate, of: stage, facts)
                report(look, of: stage)
                closed = look.closed
                if look.isFinal { return closed }
            }
            guard let closed else { return nil }
            guard stop.requested == nil, try await again.isWorthwhile(after: [closed]) else { return closed }
        }
    }

    /// Waits for the gates after a batch, and then for the comparison of health; nil when the run may continue.
    func obstacle(
        after batch: [HostName],
        of stage: PlannedStage,
        _ watch: inout HealthWatch
    ) async throws -> OperatorMessage? {
        var wait = GateWait(batch: batch, stage: stage, deadline: time.uptime + Self.gateDeadline)
        wait.isWatched = watch.checksApplications(of: batch, in: stage)
        guard watch.isDue(in: stage) else { return try await closedGate(&wait, untilOpen: Self.goodReads) }
        if let closed = try await closedGate(&wait, untilOpen: 1) { return closed }
        // To keep the turn short, health is read during the remaining checks of the gates, and reuses what the first has read.
        let closings = wait.closings
        let reader = watch
        let known = wait.facts
        async let early = reader.snapshot(reusing: known)
        if let closed = try await closedGate(&wait, untilOpen: Self.goodReads) { return closed }
        let snapshot = await early
        return try await watch.compare(in: stage, startingWith: wait.closings == closings ? snapshot : nil)
    }

    /// How far the wait for the gates after one batch has come.
    private struct GateWait {
        let batch: [HostName]
        let stage: PlannedStage
        let deadline: Duration
        var isWatched = false
        /// How many checks in a row found all gates open.
        var goodReads = 0
        /// How many checks found a gate closed.
        var closings = 0
        var reported: [String: GateLook] = [:]
        /// What the last check has read.
        var facts: FactCache?
        /// The time to wait before the next check.
        var pause: Duration?
    }

    /// Checks the gates until all of them were open `reads` times in a row, and then returns nil.
    ///
    /// The gates of one check see the same facts. Returns the message of a gate that is still closed after ten minutes, or when the run is
    /// asked to stop. A gate that waiting cannot open is returned at once.
    private func closedGate(_ wait: inout GateWait, untilOpen reads: Int) async throws -> OperatorMessage? {
        let stage = wait.stage
        guard !stage.gates.isEmpty else { return nil }
        while wait.goodReads < reads {
            if let pause = wait.pause { try await time.sleep(for: pause) }
            let started = time.uptime
            let facts = await freshFacts(for: stage.gates)
            wait.facts = facts
            var closed: OperatorMessage?
            for gate in stage.gates where closed == nil {
                let look = try await look(at: gate, of: stage, after: wait, facts)
                if wait.reported.updateValue(look, forKey: gate.kind)?.text != look.text { report(look, of: stage) }
                closed = look.closed
                if look.isFinal { return closed }
            }
            if let closed {
                wait.goodReads = 0
                wait.closings += 1
                if closed.code == .security { return closed }
                if time.uptime >= wait.deadline || stop.requested != nil {
                    return OperatorMessage(
                        .deadline,
                        at: closed.place,
                        "still waits: \(closed.event)",
                        state: closed.state,
                        next: closed.next
                    )
                }
            } else {
                wait.goodReads += 1
            }
            // A good read counts towards the pause; hosts that are not ready get all of it.
            let spent = closed == nil ? time.uptime - started : .zero
            wait.pause = max(.zero, Self.timeBetweenReads - spent)
        }
        return nil
    }

    private struct GateLook {
        let kind: String
        let detail: String
        /// Why it is closed; nil when it is open.
        let closed: OperatorMessage?
        /// Whether waiting cannot open the gate.
        var isFinal = false

        var text: String { (closed == nil ? "open " : "closed ") + detail }
    }

    /// Fresh facts for one check of the gates, read from the plan's machines in one round trip for each host.
    private func freshFacts(for gates: [PlannedGate]) async -> FactCache {
        let verified = VerifiedConnections(connections, plan: plan, trustsSession: true)
        let facts = FactCache(cluster: plan.cluster, connections: verified, parallel: parallel, time: time)
        let wanted = gates.flatMap { gate in
            (try? registry.gate(gate.kind, gate.parameters))?.facts(in: plan.cluster) ?? []
        }
        await facts.prefetch(wanted.filter { !(plan.without ?? []).contains($0.host) })
        return facts
    }

    private func report(_ look: GateLook, of stage: PlannedStage) {
        events(.gate(stage: stage.name, kind: look.kind, passed: look.closed == nil, detail: look.detail))
    }

    /// Evaluates a gate, and records the verdict.
    private func look(
        at planned: PlannedGate,
        of stage: PlannedStage,
        after wait: GateWait? = nil,
        _ facts: FactCache
    ) async throws -> GateLook {
        let began = time.uptime
        let verdict: GateVerdict
        do {
            let gate = try registry.gate(planned.kind, planned.parameters)
            let history = RunHistory(plan: plan, state: journal.state, outputs: outputs, stage: .max)
            verdict = await Planner.verdict(
                of: gate,
                RecordingFactReader(cluster: plan.cluster, cache: facts, views: services),
                on: GateOccasion(
                    after: wait?.batch,
                    without: plan.without ?? [],
                    planned: Set(plan.hosts.map(\.name)),
                    history: history,
                    comparesApplications: wait?.isWatched ?? false
                )
            )
        } catch let message as OperatorMessage {
            verdict = .closed(message)
        }
        let look =
            switch verdict {
            case .open(let text, let remarks):
                GateLook(kind: planned.kind, detail: ([text] + remarks).joined(separator: "; "), closed: nil)
            case .closed, .refused, .findings:
                GateLook(
                    kind: planned.kind,
                    detail: verdict.refusal?.event ?? "",
                    closed: verdict.refusal?.completed(place: planned.kind),
                    isFinal: verdict.isFinal
                )
            }
        try journal.append(
            .stageGate(
                StageGate(
                    stage: stage.name,
                    gate: planned.kind,
                    passed: look.closed == nil,
                    waited: time.uptime - began,
                    detail: look.detail
                )
            )
        )
        return look
    }
}

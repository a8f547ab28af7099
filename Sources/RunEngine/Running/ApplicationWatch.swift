import ClusterModel
import Journal

/// Records which pods are ready on the hosts of a turn, and later finds those that are not ready again.
struct ApplicationWatch: Sendable {
    /// How long a recovery waits for pods before it counts them; some may have been down in the backup too.
    private static let timeToCount = Duration.seconds(60)

    private let executor: Executor
    private let source: (any ApplicationSource)?
    private var history: ApplicationHistory
    /// What the last check has found, until it is recorded.
    private var newOutages: [Turn: [ApplicationOutage]] = [:]

    private var plan: Plan { executor.plan }

    init(_ executor: Executor) {
        self.executor = executor
        source = executor.plan.health == nil ? nil : executor.applications
        history = executor.applicationHistory
    }

    private func hosts(of turn: Turn) -> [HostName] { plan.stages[turn.stage].batches[turn.batch] }

    /// Whether each of these hosts that the stage changes has a baseline.
    func covers(_ batch: [HostName], in stage: PlannedStage) -> Bool {
        guard let index = plan.stages.firstIndex(of: stage) else { return false }
        let watched = Set(history.baselines.map(\.turn).filter { $0.stage == index }.flatMap(hosts))
        return hasBaselines && batch.allSatisfy { watched.contains($0) || !executor.willChange($0, inStage: index) }
    }

    /// The nodes whose pods must be recorded now; none if an earlier session has begun the turn.
    func nodesToRecord(before turn: Turn) -> [Host] {
        // A restore replaces all objects, so the pods from before it mean nothing.
        guard source != nil, !plan.steps.contains(where: { $0.outage == true }) else { return [] }
        guard !hosts(of: turn).contains(where: { executor.hasBegunToChange($0, inStage: turn.stage) }) else {
            return []
        }
        var changed = Set(hosts(of: turn).filter { executor.willChange($0, inStage: turn.stage) })
        if plan.stages[turn.stage].comparesHealth != true {
            // Outside of turns, one baseline for each host is enough.
            changed.subtract(history.baselines.map(\.turn).filter { $0 != turn }.flatMap(hosts))
            for later in plan.stages.indices.dropFirst(turn.stage) where plan.stages[later].comparesHealth == true {
                changed = changed.filter { !executor.willChange($0, inStage: later) }
            }
        }
        return plan.cluster.nodes.filter { changed.contains($0.name) }
    }

    /// Returns why the pods cannot be read, or nil.
    mutating func record(_ nodes: [Host], except failed: Set<HostName>, before turn: Turn) async throws -> String? {
        guard let look = await source?.running(on: nodes, in: plan.cluster) else { return nil }
        try Task.checkCancellation()
        switch look {
        case .couldNotLook(let why): return why.event
        case .seen(let (listed, clock)):
            let pods = listed.filter { !failed.contains($0.host) }
            try write(
                ApplicationHistory.notes(of: TurnBaseline(of: turn, at: executor.time.now, clock: clock, pods: pods))
            )
            return nil
        }
    }

    mutating func recordNothing(before turn: Turn) throws { try write(ApplicationHistory.notes(unread: turn)) }

    /// All baselines; those of other turns than the ones of these uncompared steps have passed.
    func allBaselines(after steps: [PlannedStep]) -> [TurnBaseline] {
        let changed = Dictionary(grouping: steps, by: \.stage).mapValues { Set($0.map(\.host)) }
        return history.baselines.map { baseline in
            var baseline = baseline
            baseline.hasPassed = changed[baseline.turn.stage]?.isDisjoint(with: hosts(of: baseline.turn)) != false
            return baseline
        }
    }

    /// The baselines of the turns that these steps belong to.
    ///
    /// A pod may crash only after a while, so the DaemonSets of the turn before them are checked once more.
    func baselines(after steps: [PlannedStep]) -> [TurnBaseline] {
        let all = allBaselines(after: steps)
        guard let first = all.firstIndex(where: { $0.hasPassed == false }) else { return [] }
        guard var previous = all[..<first].last else { return all }
        if isMeasured(previous.turn) { previous.pods = previous.pods.filter(\.belongToNode) }
        return [previous] + all[first...]
    }

    var hasBaselines: Bool { !history.baselines.isEmpty }

    private func isMeasured(_ turn: Turn) -> Bool { history.outages[turn]?.allSatisfy { $0.until != nil } ?? false }

    mutating func findings(
        since baselines: [TurnBaseline],
        ignoring ignored: Set<FindingName>
    ) async -> [HealthSnapshot.Finding] {
        guard let source, !baselines.isEmpty else { return [] }
        switch await source.compare(with: baselines, in: plan.cluster, ignoring: ignored) {
        case .couldNotLook(let why):
            return baselines.flatMap(\.pods).map(\.host).uniqued.map { host in
                HealthSnapshot.Finding(
                    FindingName(.application, on: host),
                    .unknown,
                    "its pods cannot be read: \(why.event)"
                )
            }
        case .seen(let comparisons):
            for (turn, comparison) in zip(baselines.map(\.turn), comparisons) where !isMeasured(turn) {
                // Later turns move the pods again, so an outage that was recorded can only get its end.
                let recorded = history.outages[turn]?.map { outage in
                    guard outage.until == nil else { return outage }
                    var ended = outage
                    let now = comparison.outages.first { $0.application == outage.application }
                    ended.until = now == nil ? executor.time.now : now?.until
                    return ended
                }
                newOutages[turn] = recorded ?? comparison.outages
            }
            return comparisons.flatMap(\.findings).uniqued
        }
    }

    mutating func recordOutages() throws {
        for (turn, outages) in newOutages where history.outages[turn] != outages {
            try write(ApplicationHistory.notes(of: outages, in: turn))
        }
        newOutages = [:]
    }

    /// Records how many applications have their pods, for a recovery that had no running cluster to compare with.
    mutating func recordCount(waiting: Bool) async throws {
        guard let source, history.baselines.isEmpty else { return }
        var found: ApplicationCount?
        _ = try await executor.repeating(for: waiting ? Self.timeToCount : .zero) {
            if case .seen(let count) = await source.count(in: plan.cluster) { found = count }
            return found?.lacking.isEmpty == true ? nil : "some applications lack pods"
        }
        if let found { try write(ApplicationHistory.notes(of: found)) }
    }

    private mutating func write(_ notes: [Note]) throws {
        for note in notes {
            try executor.journal.note(note)
            try history.add(note)
        }
    }
}

extension Executor {
    /// The time between two checks of the cluster's health.
    static let healthPause = Duration.seconds(5)

    func willChange(_ host: HostName, inStage index: Int) -> Bool {
        steps(ofStage: index, on: host).contains { !$0.decision.isNothingToDo && changesHost($0) }
    }

    func hasBegunToChange(_ host: HostName, inStage index: Int) -> Bool {
        let state = journal.state
        return steps(ofStage: index, on: host).contains { state[$0.id]?.intent != nil && changesHost($0) }
    }

    /// Tries until `attempt` returns no problem, the timeout has passed, or the run is asked to stop; returns the last problem.
    func repeating(for timeout: Duration, _ attempt: () async throws -> String?) async throws -> String? {
        let deadline = time.uptime + timeout
        while let problem = try await attempt() {
            if time.uptime >= deadline || stop.requested != nil { return problem }
            try await time.sleep(for: Self.healthPause)
        }
        return nil
    }
}

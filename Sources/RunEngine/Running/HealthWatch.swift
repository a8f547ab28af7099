import ClusterModel
import Journal

/// Compares the cluster's health with that before the run's first change, so that a run does not spread damage or hide it.
///
/// A watch does nothing if the plan compares no health, or if the run has changed nothing yet.
struct HealthWatch: Sendable {
    private static let pause = Duration.seconds(5)
    /// A part that fails only some of the time passes one check by chance.
    private static let goodChecksAfterFailure = 3

    private let executor: Executor
    private let source: (any HealthSource)?
    private var before: HealthSnapshot?
    private let ignored: Set<FindingName>
    /// The changes since the last comparison that found nothing worse.
    private var changes: [PlannedStep]
    /// Hosts whose turn has started and not ended; the run reports their failure in another way.
    private var unfinished: Set<HostName> = []
    /// An earlier session stopped in the middle of a turn, where parts are down on purpose.
    private var isInsideTurn: Bool

    private var plan: Plan { executor.plan }

    init(_ executor: Executor) {
        self.executor = executor
        source = executor.plan.health == nil ? nil : executor.health
        before = executor.history.before
        let removed = (executor.plan.health?.except ?? []).map { FindingName(nil, on: $0) }
        ignored = executor.ignored.findings.union(removed)
        let started = Set(executor.history.uncomparedSteps)
        changes = executor.plan.steps.filter { started.contains($0.id) && executor.changesHost($0) }
        if source != nil {
            for (index, stage) in executor.plan.stages.enumerated() {
                unfinished.formUnion(stage.batches.joined().filter { Self.isUnfinished($0, index, executor) })
            }
        }
        isInsideTurn = !unfinished.isEmpty
    }

    /// Whether a stage has to wait for a comparison now.
    func isDue(in stage: PlannedStage) -> Bool {
        stage.comparesHealth == true && source != nil && before != nil && !changes.isEmpty && !isInsideTurn
    }

    /// Records the cluster's health if this batch makes the run's first change.
    mutating func prepare(for batch: [HostName], ofStage index: Int) async throws {
        guard before == nil, let source else { return }
        let steps = batch.flatMap { executor.steps(ofStage: index, on: $0) }
        guard steps.contains(where: { !$0.decision.isNothingToDo && executor.changesHost($0) }) else { return }
        let began = executor.time.uptime
        let snapshot = await source.snapshot(of: plan.cluster, asking: allHosts)
        // A cancelled read reports every host as unreachable, which would excuse any later damage.
        try Task.checkCancellation()
        try record(snapshot, as: .before)
        before = snapshot
        let detail = "before the first change: " + (snapshot.findings.isEmpty ? "healthy" : snapshot.findings.summary)
        try report(detail, passed: true, in: plan.stages[index], since: began)
    }

    /// Takes note of what a batch has changed.
    mutating func note(_ batch: [HostName], ofStage index: Int) {
        guard source != nil else { return }
        let state = executor.journal.state
        for host in batch {
            let steps = executor.steps(ofStage: index, on: host)
            changes += steps.filter { state[$0.id]?.intent != nil && executor.changesHost($0) }
            if Self.isUnfinished(host, index, executor) { unfinished.insert(host) } else { unfinished.remove(host) }
        }
        isInsideTurn = false
    }

    /// The cluster's health, as far as the changes since the last comparison make it worth asking.
    func snapshot(reusing known: FactCache? = nil) async -> HealthSnapshot? {
        guard let source else { return nil }
        // Each host that was unreachable would cost a connection timeout in every turn.
        let unreachable = (before?.findings ?? []).filter { $0.name.part == .host }.compactMap(\.name.host)
        let hosts = source.hosts(toAskAfter: changes.map(\.host), in: plan.cluster)
        let asked = hosts.intersection(allHosts).subtracting(unreachable)
        return await source.quickSnapshot(of: plan.cluster, asking: asked, reusing: known)
    }

    /// Waits until nothing is worse; returns why the run must stop if that does not happen in time.
    mutating func compare(
        in stage: PlannedStage,
        startingWith early: HealthSnapshot? = nil
    ) async throws
        -> OperatorMessage?
    {
        let watch = self
        guard let (last, worse) = try await settle(in: stage, startingWith: early, { await watch.snapshot() }) else {
            return nil
        }
        guard !worse.isEmpty else {
            changes = []
            return nil
        }
        try record(last, as: .after)
        return regression(worse).stopping(executor.run)
    }

    /// Compares the health of all hosts after the last stage; returns why the run must not end with 0.
    func compareAtEnd() async throws -> OperatorMessage? {
        guard let source, let stage = plan.stages.last else { return nil }
        let settled = try await settle(in: stage) { await source.snapshot(of: plan.cluster, asking: allHosts) }
        guard let (last, worse) = settled else { return nil }
        try record(last, as: .after)
        return worse.isEmpty ? nil : regression(worse).atEnd
    }

    /// Checks until nothing is worse, the timeout has passed, or the run is asked to stop; nil without anything to compare with.
    private func settle(
        in stage: PlannedStage,
        startingWith early: HealthSnapshot? = nil,
        _ check: () async -> HealthSnapshot?
    ) async throws -> (last: HealthSnapshot, worse: [HealthSnapshot.Finding])? {
        guard let before else { return nil }
        let excused = ignored.union(unfinished.map { FindingName(nil, on: $0) })
        let deadline = executor.time.uptime + plan.cluster.settleTimeout
        var unused = early
        var goodChecksNeeded = 1
        var reported: String?
        while true {
            let began = executor.time.uptime
            if unused == nil { unused = await check() }
            guard let now = unused.take() else { return nil }
            try Task.checkCancellation()
            let worse = now.findings(newSince: before, ignoring: excused).filter(countsAsDamage)
            if worse.isEmpty {
                goodChecksNeeded -= 1
                if goodChecksNeeded == 0 {
                    try report("nothing is worse than before the run", passed: true, in: stage, since: began)
                    return (now, [])
                }
            } else {
                if worse.contains(where: { $0.state == .down }) { goodChecksNeeded = Self.goodChecksAfterFailure }
                if worse.summary != reported { try report(worse.summary, passed: false, in: stage, since: began) }
                reported = worse.summary
                if executor.time.uptime >= deadline || executor.stop.requested != nil { return (now, worse) }
            }
            try await executor.time.sleep(for: Self.pause)
        }
    }

    private func countsAsDamage(_ finding: HealthSnapshot.Finding) -> Bool {
        guard finding.state != .warning else { return false }
        guard let host = finding.name.host, plan.cluster.host(named: host) == nil else { return true }
        // A restore brings back the Nodes of hosts that have left the cluster since the backup.
        return !plan.steps.contains { $0.outage == true }
    }

    private var allHosts: Set<HostName> { Set(plan.cluster.hosts.map(\.name)).subtracting(plan.without ?? []) }

    private func regression(_ worse: [HealthSnapshot.Finding]) -> HealthRegression {
        // A drain or an uncordon is rarely the cause if the turn had a step of its own.
        let own = changes.filter { executor.traits(of: $0)?.purpose == nil }
        return HealthRegression(findings: worse, changes: own.isEmpty ? changes : own)
    }

    private static func isUnfinished(_ host: HostName, _ stage: Int, _ executor: Executor) -> Bool {
        let state = executor.journal.state
        let steps = executor.steps(ofStage: stage, on: host)
        let hasStarted = steps.contains { state[$0.id]?.intent != nil && executor.changesHost($0) }
        return hasStarted && steps.contains { !(state[$0.id]?.isSatisfied ?? false) }
    }

    private func record(_ snapshot: HealthSnapshot, as moment: HealthHistory.Moment) throws {
        for note in try HealthHistory.notes(of: snapshot, moment) { try executor.journal.note(note) }
    }

    private func report(_ detail: String, passed: Bool, in stage: PlannedStage, since began: Duration) throws {
        let kind = HealthHistory.gate
        let waited = executor.time.uptime - began
        try executor.journal.append(
            .stageGate(StageGate(stage: stage.name, gate: kind, passed: passed, waited: waited, detail: detail))
        )
        executor.events(.gate(stage: stage.name, kind: kind, passed: passed, detail: detail))
    }
}

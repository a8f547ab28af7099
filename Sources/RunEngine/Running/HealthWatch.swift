import ClusterModel
import Journal

/// Compares the cluster's health with that before the run's first change, so that a run does not spread damage or hide it.
///
/// A watch does nothing if the plan compares no health, or if the run has changed nothing yet.
struct HealthWatch: Sendable {
    /// A part that fails only some of the time passes one check by chance.
    private static let goodChecksAfterFailure = 3
    /// After a restore, the API calls the DNS pods ready until their kubelets report.
    private static let timeToReport = Duration.seconds(60)

    private let executor: Executor
    private let source: (any HealthSource)?
    private var before: HealthSnapshot?
    private var applications: ApplicationWatch
    private let ignored: Set<FindingName>
    /// The changes since the last comparison that found nothing worse.
    private var changes: [PlannedStep]
    /// Hosts whose turn has started and not ended; the run reports their failure in another way.
    private var unfinished: Set<HostName> = []
    /// An earlier session stopped in the middle of a turn, where parts are down on purpose.
    private var isInsideTurn: Bool

    private var plan: Plan { executor.plan }
    private var isRecovery: Bool { plan.health?.recovery == true }

    init(_ executor: Executor) {
        self.executor = executor
        source = executor.plan.health == nil ? nil : executor.health
        before = executor.history.before
        applications = ApplicationWatch(executor)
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

    /// Whether a comparison is going to wait for the pods that were on these hosts.
    func checksApplications(of batch: [HostName], in stage: PlannedStage) -> Bool {
        guard stage.comparesHealth == true else { return false }
        // `--ignore health` has never turned off the wait for evicted pods.
        guard !batch.contains(where: { FindingName(nil, on: $0).isCovered(by: ignored) }) else { return false }
        return applications.covers(batch, in: stage)
    }

    /// Records what works before a batch changes anything; returns why the run must stop if that cannot be read.
    mutating func prepare(for turn: Turn) async throws -> OperatorMessage? {
        let stage = plan.stages[turn.stage]
        guard source != nil, stage.batches[turn.batch].contains(where: { executor.willChange($0, inStage: turn.stage) })
        else { return nil }
        let isFirstTurn = before == nil
        if isFirstTurn, let unread = try await recordHealth(in: stage) { return unread }
        let nodes = applications.nodesToRecord(before: turn)
        guard let before, !nodes.isEmpty else { return nil }
        let names = nodes.map { FindingName(.application, on: $0.name) }
        let isRepair = isRecovery || before.isBroken && !applications.hasBaselines
        let isOptional = isRepair || names.allSatisfy { $0.isCovered(by: ignored) }
        // Kubernetes needs up to a minute to mark the pods of a failed node. By a later turn, the node may work again.
        let failed = isFirstTurn ? before.failedNodes : []
        let began = executor.time.uptime
        let problem = try await executor.repeating(for: isOptional ? .zero : plan.cluster.settleTimeout) {
            // The API of a cluster that was down would report pods as they were before the outage.
            if isRepair, before.hasNoAPI { return "the API was down before the run" }
            let problem = try await applications.record(nodes, except: failed, before: turn)
            if let problem, !isOptional {
                try report("reading the pods again: \(problem)", passed: false, in: stage, since: began)
            }
            return problem
        }
        guard let problem else { return nil }
        guard isOptional else {
            return HealthRegression.withoutBaseline(problem, of: executor.run, ignoring: names.map(\.description))
        }
        try applications.recordNothing(before: turn)
        return nil
    }

    /// What could not be read now would be excused for the whole run, so it is read again, except by a repair.
    private mutating func recordHealth(in stage: PlannedStage) async throws -> OperatorMessage? {
        guard let source else { return nil }
        let began = executor.time.uptime
        let isOptional = isRecovery || executor.ignored.contains(.healthBaseline) || ignored.contains(FindingName(nil))
        var snapshot = HealthSnapshot()
        let problem = try await executor.repeating(for: plan.cluster.settleTimeout) {
            snapshot = await source.snapshot(of: plan.cluster, asking: allHosts)
            // A cancelled read reports every host as unreachable, which would excuse any later damage.
            try Task.checkCancellation()
            guard let unread = snapshot.unread.first, !isOptional, !snapshot.isBroken else { return nil }
            try report("reading the health again: \(unread)", passed: false, in: stage, since: began)
            return unread
        }
        if let problem {
            return HealthRegression.withoutBaseline(
                problem,
                of: executor.run,
                ignoring: [Guess.healthBaseline.rawValue]
            )
        }
        try record(snapshot, as: .before)
        before = snapshot
        let detail = "before the first change: " + (snapshot.findings.isEmpty ? "healthy" : snapshot.findings.summary)
        try report(detail, passed: true, in: stage, since: began)
        return nil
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
        guard let (last, worse) = try await settle(in: stage, startingWith: early, isEnd: false) else { return nil }
        guard !worse.isEmpty else {
            changes = []
            return nil
        }
        try record(last, as: .after)
        return regression(worse).stopping(executor.run)
    }

    /// Compares the health of all hosts after the last stage; returns why the run must not end with 0.
    mutating func compareAtEnd() async throws -> OperatorMessage? {
        guard let stage = plan.stages.last else { return nil }
        // A recovery that had nothing to do must not call a broken cluster recovered either.
        if isRecovery, before == nil { _ = try await recordHealth(in: stage) }
        guard let (last, worse) = try await settle(in: stage, isEnd: true) else {
            return nil
        }
        try record(last, as: .after)
        if isRecovery { try await applications.recordCount(waiting: worse.isEmpty) }
        guard !worse.isEmpty else { return nil }
        let isRepaired = !isRecovery || rules?.unrepaired(in: last, on: repairedHosts).isEmpty == true
        return isRepaired ? regression(worse).atEnd : regression(worse).unrepaired
    }

    private var rules: HealthRules? {
        before.map {
            HealthRules(plan: plan, before: $0, excused: ignored.union(unfinished.map { FindingName(nil, on: $0) }))
        }
    }

    private var repairedHosts: Set<HostName> {
        let state = executor.journal.state
        return Set(plan.steps.filter { state[$0.id]?.phase == .ok && executor.changesHost($0) }.map(\.host))
    }

    /// Checks until nothing is worse, the timeout has passed, or the run is asked to stop; nil without anything to compare with.
    private mutating func settle(
        in stage: PlannedStage,
        startingWith early: HealthSnapshot? = nil,
        isEnd: Bool
    ) async throws -> (last: HealthSnapshot, worse: [HealthSnapshot.Finding])? {
        guard let source, let rules else { return nil }
        let start = executor.time.uptime
        let baselines = isEnd ? applications.allBaselines(after: changes) : applications.baselines(after: changes)
        var unused = early
        var goodChecksNeeded = 1
        var reported: String?
        // In a large cluster, some pod is always being replaced. So at the end, an application has to pass only once.
        var neverPassed: Set<FindingName>?
        while true {
            let began = executor.time.uptime
            if unused == nil {
                unused = isEnd ? await source.snapshot(of: plan.cluster, asking: allHosts) : await snapshot()
            }
            guard var now = unused.take() else { return nil }
            var lacking = await applications.findings(since: baselines, ignoring: ignored)
            try Task.checkCancellation()
            if isEnd, !lacking.contains(where: { $0.state == .unknown }) {
                lacking = lacking.filter { neverPassed?.contains($0.name) ?? true }
                neverPassed = Set(lacking.map(\.name))
            }
            now.findings += lacking
            let unrepaired = isEnd && isRecovery ? rules.unrepaired(in: now, on: repairedHosts) : []
            let worse = (unrepaired + rules.damage(in: now)).uniqued
            if worse.isEmpty {
                let mayBeStale =
                    isEnd && isRecovery && now.isDNSSilent && executor.time.uptime < start + Self.timeToReport
                if !mayBeStale { goodChecksNeeded -= 1 }
            } else {
                if worse.contains(where: { $0.state == .down }) { goodChecksNeeded = Self.goodChecksAfterFailure }
                if worse.summary != reported { try report(worse.summary, passed: false, in: stage, since: began) }
                reported = worse.summary
            }
            let isLate = executor.time.uptime >= start + timeout(for: worse) || executor.stop.requested != nil
            if worse.isEmpty ? goodChecksNeeded == 0 : isLate {
                try applications.recordOutages()
                let verdict =
                    isEnd && isRecovery
                    ? "the cluster is up, and the repaired hosts serve" : "nothing is worse than before the run"
                if worse.isEmpty { try report(verdict, passed: true, in: stage, since: began) }
                return (now, worse)
            }
            try await executor.time.sleep(for: Executor.healthPause)
        }
    }

    /// Applications that start without an error get as long as a gate waits, because large images and databases take their time.
    private func timeout(for worse: [HealthSnapshot.Finding]) -> Duration {
        let areStarting = worse.allSatisfy { $0.name.part == .application && $0.state == .starting }
        return areStarting ? max(plan.cluster.settleTimeout, Executor.gateDeadline) : plan.cluster.settleTimeout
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
        return executor.hasBegunToChange(host, inStage: stage)
            && steps.contains { !(state[$0.id]?.isSatisfied ?? false) }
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

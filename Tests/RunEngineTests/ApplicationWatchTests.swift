import ClusterModel
import Journal
import RunEngine
import TestSupport
import Testing

@Suite("Applications before and after each turn")
struct ApplicationWatchTests {
    /// A healthy cluster with 40 DaemonSets, of which the first can be broken.
    private struct Source: HealthSource, ApplicationSource {
        var isReadable = true
        var health = HealthSnapshot()
        var isBroken: @Sendable (String) -> Bool = { _ in false }

        func hosts(toAskAfter batch: [HostName], in cluster: Cluster) -> Set<HostName> { [] }
        func snapshot(of cluster: Cluster, asking: Set<HostName>) -> HealthSnapshot { health }
        func quickSnapshot(of cluster: Cluster, asking: Set<HostName>, reusing: FactCache?) -> HealthSnapshot {
            HealthSnapshot()
        }
        func count(in cluster: Cluster) -> Look<ApplicationCount> { .seen(ApplicationCount(total: 40, lacking: [])) }

        func running(on hosts: [Host], in cluster: Cluster) -> Look<(pods: [TurnBaseline.Pods], clock: UTCMoment)> {
            guard isReadable else { return .couldNotLook(OperatorMessage(.refused, "too slow")) }
            let pods = hosts.flatMap { host in
                ((isBroken(host.name.text) ? 1 : 0)..<40).map { number in
                    let owner = WorkloadName(kind: "DaemonSet", namespace: "edge", name: "d\(number)")
                    return TurnBaseline.Pods(on: host.name, node: host.name.text, of: owner)
                }
            }
            return .seen((pods, UTCMoment(seconds: 0)))
        }

        func compare(
            with baselines: [TurnBaseline],
            in cluster: Cluster,
            ignoring: Set<FindingName>
        ) -> Look<[TurnComparison]> {
            .seen(baselines.map(comparison))
        }

        private func comparison(_ baseline: TurnBaseline) -> TurnComparison {
            let lacking = baseline.pods.filter { $0.owner.name == "d0" && isBroken($0.node) }
            return TurnComparison(
                findings: lacking.map {
                    .init(FindingName(.application, subject: $0.owner.id, on: $0.host), .down, "it crashes")
                },
                outages: lacking.map { ApplicationOutage(of: $0.owner, on: $0.host) }
            )
        }
    }

    private let trial = EngineTrial(.sample(masters: 1, workers: 3, loadBalancers: 0))
    private let plan: Plan

    init() async throws {
        var stage = RunbookStage.toy("turns", on: "workers", pace: .serial([.count(1)]), [.add("k", "e")])
        stage.comparesHealth = true
        plan = try await trial.plan(.toy([stage]))
    }

    private var changed: Int { (1...3).count { !trial.hosts["worker\($0)"].effects.isEmpty } }

    private func execute(_ journal: InMemoryJournal, _ source: Source) async throws -> Executor.Ending {
        var executor = trial.executor(for: plan, on: journal, earlier: journal.records)
        (executor.health, executor.applications) = (source, source)
        return try await executor.execute()
    }

    @Test("the run is held before the next host, also after a resume, and the printed name excuses only that host")
    func held() async throws {
        let source = Source { [trial] in !trial.hosts[$0].effects.isEmpty }
        var journal = try trial.journal(for: plan)
        for _ in 1...2 {
            let ending = try await execute(journal, source)
            #expect(
                ending.problems.first?.next?.hasSuffix("--ignore application/edge/d0@worker1") == true && changed == 1
            )
            journal = try trial.resumed(journal, of: plan)
        }
        try journal.note(HealthHistory.note(ignoring: ["application/edge/d0@worker1"]))
        #expect(try await execute(journal, source).exitCode == .deadline && changed == 2)
        #expect(ApplicationHistory(journal.records).downtimes(in: plan).map(\.isOver) == [false])

        journal = try trial.resumed(journal, of: plan)
        #expect(try await execute(journal, Source()).exitCode == .done)
        let history = ApplicationHistory(journal.records)
        #expect(history.isComplete && history.downtimes(in: plan).map(\.isOver) == [true])
    }

    @Test(
        "a pod that fails later is found after the next turn, or at the end",
        arguments: [(2, ExitCode.deadline), (3, .partial)]
    )
    func later(turn: Int, code: ExitCode) async throws {
        let source = Source { $0 == "worker1" && changed >= turn }
        #expect(try await execute(trial.journal(for: plan), source).exitCode == code && changed == turn)
    }

    @Test(
        "the pods of a node that has just failed are not awaited, unless it is only unreachable or has a later turn",
        arguments: [("worker1", false, ExitCode.done), ("worker1", true, .deadline), ("worker2", false, .deadline)]
    )
    func failedBeforeRun(name: String, isUnreachable: Bool, code: ExitCode) async throws {
        let host = try #require(HostName(name))
        var source = Source { [trial] in $0 == name && !trial.hosts[$0].effects.isEmpty }
        source.health.unverified = [FindingName(nil, on: host)]
        if isUnreachable { source.health.findings = [.init(FindingName(.host, on: host), .down, "no answer")] }
        #expect(try await execute(trial.journal(for: plan), source).exitCode == code)
    }

    @Test("no turn starts without its baseline, and one that the operator allows is not reported as measured")
    func unreadable() async throws {
        let first = try trial.journal(for: plan)
        let ending = try await execute(first, Source(isReadable: false))
        #expect(ending.problems.first?.next?.hasSuffix("--ignore application@worker1") == true && changed == 0)
        let second = try trial.resumed(first, of: plan)
        try second.note(HealthHistory.note(ignoring: ["application@worker1"]))
        #expect(try await execute(second, Source(isReadable: false)).exitCode == .deadline && changed == 1)
        let third = try trial.resumed(second, of: plan)
        #expect(try await execute(third, Source()).exitCode == .done && !ApplicationHistory(third.records).isComplete)
    }
}

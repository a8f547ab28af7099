import ClusterModel
import Journal
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Taking a node out of ingress backends")
struct IngressTests {
    private let trial = EngineTrial(.sample(masters: 1, workers: 3, loadBalancers: 1), registry: .shipped)
    private let proxy: SimulatedHAProxy

    /// HAProxy lists the first two workers.
    init() {
        proxy = SimulatedHAProxy(Array(trial.cluster.hosts(in: .worker).prefix(2)), port: 30080)
        trial.hosts["lb1"].responder = { [proxy] in proxy.answer($1, $2) }
    }

    private func plan(on hosts: String = "workers", pace: RunbookStage.Pace = .serial([.count(1)])) async throws -> Plan
    {
        let place = SourceLocation(file: "r.yaml", line: 1, column: 1)
        let calls = [DrainIngress.kind, EnableIngress.kind].map { StepCall(kind: $0, location: place) }
        return try await trial.plan(.toy([.toy(on: hosts, pace: pace, calls)]))
    }

    private func run(
        _ plan: Plan,
        events: @escaping @Sendable (RunEvent) -> Void = { _ in }
    ) async throws -> Executor.Ending {
        try await trial.execute(plan, on: try trial.foldJournal(for: plan), events: events)
    }

    /// Changes HAProxy as if the node's own steps had done it.
    private func afterDrain(_ change: @escaping @Sendable () -> Void) -> @Sendable (RunEvent) -> Void {
        { event in
            if case .stepEnded(_, _, let kind, _, _, _) = event, kind == DrainIngress.kind { change() }
        }
    }

    @Test("listed nodes leave and come back in turn, and their connections are never cut")
    func inTurn() async throws {
        let ending = try await run(try await plan())
        #expect(ending.exitCode == .done, "\(ending.problems)")
        #expect(proxy.now.told == ["drain api/worker1", "ready api/worker1", "drain api/worker2", "ready api/worker2"])
    }

    @Test("the last server in service stays, and so does what an operator took out")
    func lastStays() async throws {
        proxy.change("worker2") { $0.admin = 1 }
        let plan = try await plan()
        #expect("\(plan.steps[0].decision)".contains("where no other server is in service"))
        #expect(try await run(plan).exitCode == .done)
        #expect(proxy.now.told == [] && proxy.now.servers[1].admin == 1)
    }

    @Test("an ingress that does not come back holds the run before the next node leaves")
    func doesNotComeBack() async throws {
        let ending = try await run(
            try await plan(),
            events: afterDrain { [proxy] in proxy.change("worker1") { $0.isHealthy = false } }
        )
        #expect(ending.exitCode == .deadline && ending.problems.first?.event.contains("worker1 is DOWN") == true)
        #expect(!proxy.now.told.contains("drain api/worker2"))
    }

    @Test("a node whose ingress was down before is not waited for")
    func downBefore() async throws {
        proxy.change("worker1") { $0.isHealthy = false }
        #expect(try await run(try await plan(on: "worker1")).exitCode == .done)
        #expect(proxy.now.told == ["drain api/worker1", "ready api/worker1"])
    }

    @Test("a load balancer that cannot be asked is a warning, and one that ignores the drain a failure")
    func doubts() async throws {
        proxy.change { $0.isDeaf = true }
        #expect(try await run(try await plan(on: "worker1")).exitCode == .stepFailed)
        #expect(proxy.now.servers.allSatisfy { $0.heldBy == nil })
        trial.hosts["lb1"].isUp = false
        let plan = try await plan(on: "worker1")
        #expect(plan.obstacles == [] && "\(plan.steps[0].decision)".hasPrefix("warning"))
    }
}

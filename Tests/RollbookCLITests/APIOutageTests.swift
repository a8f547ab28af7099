import ClusterModel
import Journal
import TestSupport
import Testing

@testable import RollbookCLI

@Suite("How long a run has kept the API stopped")
struct APIOutageTests {
    /// A journal whose steps run one after another, and are named `HOST:KIND`.
    private final class Run {
        private let time = TestTime()
        private let journal: InMemoryJournal
        private let admin = Operator(program: "rollbook test", host: "c", user: "u", pid: 1)
        private var kinds: [StepID: String] = [:]

        init() throws {
            let plan = ContentHash(of: Array("{}".utf8))
            let clock = JournalClock(time: time, boot: "boot")
            journal = InMemoryJournal(run: RunID(moment: time.now, random: 7), plan: plan, clock: clock)
            let begin = RunBegin(
                plan: plan,
                by: admin,
                cluster: try #require(ClusterID("lab")),
                runbook: "etcd-restore",
                steps: 0,
                previous: nil
            )
            _ = try journal.append(.runBegin(begin))
        }

        var outage: Duration? { APIOutage(journal.records, journal.state, kinds: kinds)?.duration }
        var isUpperBound: Bool? { APIOutage(journal.records, journal.state, kinds: kinds)?.isUpperBound }

        func resume(after seconds: Int) throws {
            time.advance(by: .seconds(seconds))
            _ = try journal.append(.runResumed(RunResumed(purpose: .resume, by: admin)))
        }

        func step(_ kind: String, on host: String, seconds: Int = 0, _ result: StepOutcome.Result = .ok) throws {
            let id = try #require(StepID("\(host):\(kind)"))
            kinds[id] = kind
            let attempt = (journal.state[id]?.attempt ?? 0) + 1
            if result != .skipped {
                let intent = StepIntent(
                    step: id,
                    attempt: attempt,
                    operation: "\(id).\(attempt)",
                    stepClass: .idempotent,
                    arguments: ContentHash(of: [UInt8]())
                )
                _ = try journal.append(.stepIntent(intent))
            }
            time.advance(by: .seconds(seconds))
            _ = try journal.append(.stepOutcome(StepOutcome(step: id, attempt: attempt, result: result)))
        }

        /// Takes 21 s after the preparation, or 20 s if no load balancer is closed.
        func stopAndStartFirstMaster(closing: StepOutcome.Result = .ok) throws {
            try step("etcd.prepare-data", on: "master1", seconds: 100)
            try step("loadBalancer.close", on: "lb1", seconds: closing == .ok ? 1 : 0, closing)
            try step("controlplane.park", on: "master1", seconds: 4)
            try step("etcd.start", on: "master1", seconds: 6)
            try step("controlplane.start", on: "master1", seconds: 10)
        }
    }

    @Test("the first API server ends it; its slow start, the other masters and a later resume do not count")
    func firstServer() throws {
        let run = try Run()
        try run.stopAndStartFirstMaster()
        try run.step("loadBalancer.enable-backend", on: "master1", seconds: 60)
        try run.step("controlplane.start", on: "master2", seconds: 15)
        try run.step("loadBalancer.enable-backend", on: "master2", seconds: 60)
        try run.resume(after: 600)
        try run.step("loadBalancer.open", on: "lb1", seconds: 1)
        #expect(run.outage == .seconds(21))
        #expect(run.isUpperBound == false)
    }

    @Test("behind a load balancer that could not be closed, it ends with the first start")
    func notClosed() throws {
        let run = try Run()
        try run.stopAndStartFirstMaster(closing: .skipped)
        try run.step("controlplane.start", on: "master2", seconds: 15)
        try run.step("loadBalancer.open", on: "lb1", .skipped)
        #expect(run.outage == .seconds(20))
    }

    @Test("a master that an operator has taken out of the load balancers does not end it")
    func outOfService() throws {
        let run = try Run()
        try run.stopAndStartFirstMaster()
        try run.step("loadBalancer.enable-backend", on: "master1", .skipped)
        try run.step("controlplane.start", on: "master2", seconds: 15)
        try run.step("loadBalancer.enable-backend", on: "master2", seconds: 3)
        #expect(run.outage == .seconds(36))
    }

    @Test("a runbook that opens the load balancers only after all starts keeps clients out until then")
    func openedAtTheEnd() throws {
        let run = try Run()
        try run.stopAndStartFirstMaster()
        try run.step("controlplane.start", on: "master2", seconds: 15)
        #expect(run.outage == nil)
        try run.step("loadBalancer.open", on: "lb1", seconds: 2)
        #expect(run.outage == .seconds(36))
    }

    @Test("with a resume in it, only an upper limit is known")
    func held() throws {
        let run = try Run()
        try run.stopAndStartFirstMaster()
        try run.step("loadBalancer.enable-backend", on: "master1", seconds: 180, .failed)
        #expect(run.outage == nil)
        try run.resume(after: 600)
        try run.step("loadBalancer.enable-backend", on: "master1", seconds: 3)
        #expect(run.outage == .seconds(801))
        #expect(run.isUpperBound == true)
    }

    @Test("a rebuild starts an API that it has not stopped")
    func notStopped() throws {
        let run = try Run()
        try run.step("controlplane.start", on: "master1", seconds: 10)
        try run.step("loadBalancer.open", on: "lb1", seconds: 1)
        #expect(run.outage == nil)
    }
}

import ClusterModel
import Foundation
import RunEngine
import TestSupport
import Testing

@Suite("Passing conditions are checked again")
struct PassingConditionTests {
    /// The host's value `state`: `slow` is passing trouble, `dead` is lasting.
    private struct State: Fact {
        struct Value: Codable, Sendable, Hashable, TroubleReporting {
            let text: String
            var trouble: Trouble? { ["slow": .passing, "dead": .lasting][text] }
        }

        static let name = "toy.state"
        var command: RemoteCommand { ToyValue("state").command }

        func parse(_ answer: ProbeBatch.Answer) throws -> Value { Value(text: answer.text) }
    }

    /// Needs every master to be `well`.
    private struct Careful: Step {
        static let kind = "toy.careful"
        static let summary = ""
        static let stepClass = StepClass.idempotent
        @Parameter("") var refuses = true

        func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
            var states: Set<String> = []
            for master in facts.cluster.hosts(in: .master) {
                states.insert(try await facts.read(State(), on: master.name).text)
            }
            return states == ["well"] || !refuses
                ? .change([]) : .blocked(OperatorMessage(.refused, "not all are well"))
        }

        func perform(_ context: StepContext) async throws -> String { "done" }
        func probe(_ context: StepContext) async throws -> Probe<String> { .notDone(detail: "again") }
    }

    private let trial: EngineTrial
    private let runbook = Runbook.toy([.toy(on: "worker1", [.toy("careful")])])

    init() {
        var registry = StepRegistry.toys
        registry.register(Careful.self)
        trial = EngineTrial(registry: registry)
        for master in ["master1", "master2", "master3"] { set("well", on: master) }
    }

    private func set(_ state: String, on host: String = "master2") { trial.hosts[host].values["state"] = state }

    private func plan(_ runbook: Runbook, isUnattended: Bool = false) async throws -> Plan {
        try await Planner.patiently(time: trial.time, isUnattended: isUnattended) { try await trial.plan(runbook) }
    }

    @Test("a step that is blocked for a moment delays the plan for a moment", arguments: [false, true])
    func moment(isUnattended: Bool) async throws {
        set("slow")
        trial.time.at(.seconds(7)) { set("well") }
        #expect(try await plan(runbook, isUnattended: isUnattended).obstacles.isEmpty)
        #expect(trial.time.elapsed == .seconds(10))
    }

    @Test(
        "only passing trouble is waited for, and not for ever",
        arguments: [("slow", "well", 30), ("dead", "well", 0), ("wrong", "well", 0), ("slow", "dead", 0)]
    )
    func refused(one: String, other: String, seconds: Int) async throws {
        set(one)
        set(other, on: "master3")
        #expect(try await plan(runbook).exitCode(isCheck: false) == .refused)
        #expect(trial.time.elapsed == .seconds(seconds))
    }

    @Test("a plan that also has a lasting obstacle answers at once; only an unattended run waits for any gate")
    func lastingObstacle() async throws {
        set("slow")
        let gated = Runbook.toy([.toy(on: "worker1", require: [.gate("state", "other")], [.toy("careful")])])
        #expect(try await plan(gated).obstacles.count == 2 && trial.time.elapsed == .zero)
        #expect(try await plan(gated, isUnattended: true).obstacles.count == 2 && trial.time.elapsed == .seconds(30))
    }

    @Test("a blocked step that the run would tolerate gets one more plan")
    func tolerated() async throws {
        set("slow")
        let lenient = Runbook.toy([.toy(on: "worker1", onFailure: .continue, [.toy("careful")])])
        #expect(try await plan(lenient).exitCode(isCheck: false) == .partial && trial.time.elapsed == .seconds(5))
    }

    @Test("a plan that takes longer than the timeout is still made a second time")
    func slowPlan() async throws {
        set("slow")
        let plan = try await Planner.patiently(time: trial.time, isUnattended: false) {
            defer { set("well") }
            trial.time.advance(by: .seconds(90))
            return try await trial.plan(runbook)
        }
        #expect(plan.obstacles.isEmpty)
    }

    @Test("passing trouble at a step's turn neither blocks it nor makes its plan stale", arguments: [true, false])
    func atItsTurn(refuses: Bool) async throws {
        let plan = try await plan(.toy([.toy(on: "worker1", [.toy("careful", ["refuses": .bool(refuses)])])]))
        set("slow")
        trial.time.at(.seconds(7)) { set("well") }
        #expect(try await trial.execute(plan, on: try trial.journal(for: plan)).exitCode == .done)
        #expect(trial.time.elapsed == .seconds(10))
        set("dead")
        #expect(try await trial.execute(plan, on: try trial.journal(for: plan)).exitCode == .stale)
        #expect(trial.time.elapsed == .seconds(10))
    }

    @Test("the mark is not stored, and a stored plan equals the one that was made")
    func notStored() async throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = .sortedKeys
        let message = OperatorMessage(.refused, at: "a", "b", state: "c", next: "d").passing(if: true)
        let stored = String(decoding: try encoder.encode(message), as: UTF8.self)
        #expect(stored == #"{"code":4,"event":"b","next":"d","place":"a","state":"c"}"#)
        set("slow")
        let plan = try await trial.plan(runbook)
        #expect(plan.obstacles.map(\.isPassing) == [true])
        #expect(try Plan.read(try plan.bytes(), from: "plan") == plan)
    }
}

import ClusterModel
import Journal
import TestSupport
import Testing

@testable import RunEngine

@Suite("What a run advises after a failure")
struct AdviceTests {
    private let trial = EngineTrial(.sample(workers: 3))
    private let failing = StepCall.toy("add", ["key": .string("k"), "entry": .string("e"), "fails": .bool(true)])

    private func ending(of stages: RunbookStage...) async throws -> Executor.Ending {
        let plan = try await trial.plan(.toy(stages))
        return try await trial.execute(plan, on: trial.journal(for: plan))
    }

    @Test("a run that has ended advises no resume")
    func ended() async throws {
        let ending = try await ending(of: .toy(on: "worker1", onFailure: .continue, [failing]))
        #expect(ending.result == .partial && ending.nextCommand == nil)
        #expect(
            ending.problems.map(\.next) == [
                "look at the toy; after fixing the cause: start a new run, because this one has ended"
            ]
        )
    }

    @Test("the same failure advises a resume if a later stage holds the run, and the run's command retries both")
    func heldLater() async throws {
        let ending = try await ending(
            of: .toy("first", on: "worker1", onFailure: .continue, [failing]),
            .toy("second", on: "worker2", [failing])
        )
        #expect(ending.problems.first?.next?.hasSuffix("resume \(trial.run) --retry 1.worker1.toy.add") == true)
        #expect(
            ending.nextCommand == "rollbook resume \(trial.run) --retry 1.worker1.toy.add --retry 2.worker2.toy.add"
        )
    }

    @Test(
        "with maxFailures, the number of failures decides",
        arguments: [("worker1", false), ("worker1:worker2", true)]
    )
    func limited(hosts: String, isHeld: Bool) async throws {
        let ending = try await ending(of: .toy(on: hosts, maxFailures: .count(1), [failing]))
        #expect(ending.result == (isHeld ? .held : .partial))
        #expect(ending.problems.first?.next?.contains("rollbook resume") == isHeld)
    }
}

import ClusterModel
import Journal
import RunEngine
import Synchronization
import TestSupport
import Testing

@Suite("Stages that run at the same time")
struct StagesTogetherTests {
    private let trial = EngineTrial()

    private func stage(on hosts: String, _ step: StepCall = .read("k"), withPrevious: Bool = false) -> RunbookStage {
        var stage = RunbookStage.toy(hosts, on: hosts, onFailure: .continue, [step])
        stage.runsWithPrevious = withPrevious
        return stage
    }

    @Test("the second does not wait for the first, and the third waits for both")
    func order() async throws {
        let stages = [stage(on: "master1"), stage(on: "worker1", withPrevious: true), stage(on: "master2")]
        let hasSecondBegun = Mutex(false)
        let run = try await Finished(trial, .toy(stages)) {
            trial.hosts.delay { call in
                guard case .command = call.kind else { return }
                if call.host.text == "worker1" { hasSecondBegun.withLock { $0 = true } }
                for _ in 0..<3000 where !hasSecondBegun.withLock({ $0 }) {
                    try? await Task.sleep(for: .milliseconds(10))
                }
            }
        }
        let story = run.story.filter { $0.contains("toy.read") }
        let (begun, ended) = (
            story.firstIndex { $0.contains("2.worker1") }, story.firstIndex(of: "ok 1.master1.toy.read")
        )
        #expect(try #require(begun) < #require(ended))
        #expect(story.count == 6 && story.suffix(2).allSatisfy { $0.contains("3.master2") })
        #expect(run.ending.exitCode == .done)
    }

    @Test("a stage waits if it or the one before changes a host, holds after a failure, or has a gate")
    func waits() async throws {
        let reading = stage(on: "workers", withPrevious: true)
        let pairs: [[RunbookStage]] = [
            [stage(on: "masters", .set("k", "v")), reading],
            [stage(on: "masters"), stage(on: "workers", .set("k", "v"), withPrevious: true)],
            [.toy(on: "masters", [.read("k")]), reading],
            [.toy(on: "masters", onFailure: .continue, gates: [.gate("k", "v")], [.read("k")]), reading],
            [reading],
        ]
        for stages in pairs { #expect(try await trial.plan(.toy(stages)).stages.allSatisfy { $0.withPrevious == nil }) }
    }

    @Test("a failure leaves the run partial, and a changed host key holds it", arguments: [true, false])
    func failure(isKeyChanged: Bool) async throws {
        let stages = [stage(on: "master1"), stage(on: "worker1", withPrevious: true), stage(on: "master2")]
        let run = try await Finished(trial, .toy(stages)) {
            trial.hosts.inject { $0.host.text != "worker1" ? nil : isKeyChanged ? .keyChanged : .unreachable }
        }
        #expect(run.ending.exitCode == (isKeyChanged ? .security : .partial))
        #expect(run.phase("3.master2.toy.read") == (isKeyChanged ? nil : .ok))
    }
}

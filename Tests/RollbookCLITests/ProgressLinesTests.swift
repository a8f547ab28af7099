import ClusterModel
import Journal
import RunEngine
import Testing

@testable import RollbookCLI

@Suite("What a run says while it goes")
struct ProgressLinesTests {
    private func ended(
        _ host: String,
        _ stage: Int,
        _ result: StepOutcome.Result,
        _ message: String?
    ) throws -> RunEvent {
        .stepEnded(
            try #require(StepID("\(stage).\(host).toy.set")),
            host: try #require(HostName(host)),
            kind: "toy.set",
            result: result,
            message: message,
            duration: .zero
        )
    }

    private func lines(_ events: [RunEvent], isVerbose: Bool = false) -> [String] {
        var lines = ProgressLines(isVerbose: isVerbose)
        return events.flatMap { lines.take($0) }.map(\.text)
    }

    @Test("stages and steps without news are left out; a host that stops all of its steps is told of once")
    func news() throws {
        let events = try (1...3).flatMap { stage in
            [
                .stageBegan(index: stage - 1, name: "S\(stage)", hosts: 2), try ended("a", stage, .skipped, "fine"),
                try ended("b", stage, .refused, "connection refused"),
            ]
        }
        let last = [RunEvent.stageBegan(index: 3, name: "S4", hosts: 1), try ended("a", 4, .ok, nil)]
        #expect(
            lines(events + last) == [
                "stage 1: S1 (2 hosts)", "  b toy.set refused: connection refused", "stage 4: S4", "  a toy.set ok",
            ]
        )
        #expect(lines(events + last, isVerbose: true).count == 11)
    }

    @Test("a wait repeats an unchanged line twice a minute, and a changed one at once")
    func waits() throws {
        var lines = ProgressLines(isVerbose: false)
        let (step, host) = (try #require(StepID("1.a.reboot")), try #require(HostName("a")))
        let printed = stride(from: 0, to: 70, by: 2).filter { second in
            let event = RunEvent.progress(step, host: host, text: second < 64 ? "it is down" : "it boots")
            return !lines.take(event, at: .seconds(second)).isEmpty
        }
        #expect(printed == [0, 30, 60, 64])
    }

    @Test("what the plan said of a step that is blocked is not said again")
    func foretold() throws {
        var lines = ProgressLines(isVerbose: false)
        lines.foretold = [try #require(StepID("1.a.toy.set"))]
        #expect(lines.take(try ended("a", 1, .refused, "no")).isEmpty)
        #expect(lines.take(try ended("a", 2, .refused, "no")).count == 1)
    }

    @Test("what fails is told each time, and stays on the terminal with the name of its stage")
    func failures() throws {
        var lines = ProgressLines(isVerbose: false)
        #expect(lines.take(.stageBegan(index: 0, name: "S", hosts: 1)).isEmpty)
        #expect(lines.take(try ended("a", 1, .failed, "no")).map(\.isLasting) == [true, true])
        #expect(lines.take(try ended("a", 1, .failed, "no")).count == 1)
    }
}

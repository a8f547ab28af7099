import RemoteShell
import TestSupport
import Testing

@testable import ClusterModel
@testable import ClusterSteps
@testable import RunEngine

@Suite("Programs that are slow, in a real shell")
struct SlowHostTests {
    private func answer(_ call: StaticString, factor: Int) async throws -> ProbeBatch.Answer {
        let host = try #require(HostName("worker1"))
        let transport = LocalTransport(host: host, folder: "/nonexistent")
        let batch = ProbeBatch([RemoteCommand([Script.timeLimit, call], [])])
        let result = try await FramedConnection(transport, become: .no, timeoutFactor: factor).run(batch.command)
        return try #require(batch.answers(output: result.output.bytes, errorOutput: result.errorOutput.bytes)[0])
    }

    @Test("a timeout is reported, also where the script discards errors", arguments: [1, 2])
    func reported(factor: Int) async throws {
        let answer = try await answer(
            #"said=$(limited 1 /bin/sleep 50 2>/dev/null | cat); echo "[$said]""#,
            factor: factor
        )
        #expect(answer.text == "[]\n")
        #expect(answer.slowPrograms.map(\.description) == ["`sleep 50` did not end within \(factor) s"])
    }

    @Test("the factor gives each timeout more time, and a program that fails is not slow")
    func allowed() async throws {
        let answer = try await answer(
            "timeout 1 sleep 1.5 && limited 1 sleep 1.5 && limited 9 sh -c 'exit 3'",
            factor: 20
        )
        #expect(answer.exitCode == 3 && answer.slowPrograms.isEmpty)
    }
}

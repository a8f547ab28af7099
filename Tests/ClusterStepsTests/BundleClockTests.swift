import ClusterModel
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("The clock of a host in a bundle")
struct BundleClockTests {
    private static let now = TestTime().now.milliseconds

    private func difference(date program: String) async throws -> Int64? {
        let trial = try ShellTrial()
        defer { trial.remove() }
        try trial.tree.program("date", program)
        let host = try #require(Cluster.sample(masters: 0, workers: 1, loadBalancers: 0).hosts.first)
        return try await BundlePart.clockDifference(over: trial.connection(to: host), trial.time)
    }

    @Test("the difference is in milliseconds, although date prints nanoseconds", arguments: [Int64(90_250), -4_000, 0])
    func measured(ahead: Int64) async throws {
        #expect(try await difference(date: "echo \(Self.now + ahead)999999") == ahead)
    }

    @Test(
        "a clock that cannot be read does not count as right",
        arguments: ["exit 1", "echo 1795212800N", "echo 1795212800"]
    )
    func unreadable(program: String) async throws {
        #expect(try await difference(date: program) == nil)
    }
}

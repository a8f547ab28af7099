import ClusterModel
import Foundation
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("A script beside its earlier attempt, in a real shell")
struct EarlierAttemptShellTests {
    private let tree: HostTree

    init() throws { tree = try HostTree(try #require(HostName("worker1"))) }

    private func attempt(_ script: String) -> [String] {
        let library = Script.earlierAttempt.description.replacing("/var/lib/rollbook-host", with: tree.root + "/own")
        return ["/bin/sh", "-c", "\(library)\n\(script)"]
    }

    @Test("it does no work while the earlier one runs, and does it after that has ended")
    func waits() async throws {
        defer { tree.remove() }
        let earlier = try await BackgroundProgram(attempt("await_earlier_attempt job 60; exec sleep 600"))
        try await earlier.nextLine()
        let refused = try await FinishedProgram.run(attempt("await_earlier_attempt job 1; echo work"))
        #expect(refused.exitCode == 1 && refused.text.isEmpty)
        #expect(refused.errors.contains("an earlier attempt of this step still runs after 1 s"))
        try await earlier.kill()
        let later = try await FinishedProgram.run(attempt("await_earlier_attempt job 60; echo work"))
        #expect(later.exitCode == 0 && later.text == "\nwork\n")
    }

    @Test("an attempt whose output goes nowhere does no work")
    func disconnected() async throws {
        defer { tree.remove() }
        let lost = try await FinishedProgram.run(attempt("await_earlier_attempt job 60 >&-; echo work"))
        #expect(lost.exitCode == 1 && lost.text.isEmpty)
    }
}

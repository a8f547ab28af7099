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
        let earlier = try await BackgroundProgram(attempt("await_earlier_attempt job 60; echo; exec sleep 600"))
        try await earlier.nextLine()
        let refused = try await FinishedProgram.run(attempt("await_earlier_attempt job 1; echo work"))
        #expect(refused.exitCode == 1 && refused.text.isEmpty)
        #expect(refused.errors.contains("an earlier attempt of this step still runs after 1 s"))
        let advice = try #require(refused.errors.firstMatch(of: /this shows its processes: (.*)/)).1
        let shown = try await FinishedProgram.run(["/bin/sh", "-c", String(advice)])
        #expect(shown.text.lines.count == 2 && shown.text.contains("sleep 600"), "\(shown.text)")
        try await earlier.kill()
        let later = try await FinishedProgram.run(attempt("await_earlier_attempt job 60; echo work"))
        #expect(later.exitCode == 0 && later.text == "work\n")
    }

    @Test("an attempt does no work if a later one has started while it waited")
    func overtaken() async throws {
        defer { tree.remove() }
        let later = attempt("await_earlier_attempt job 60; echo later")
        let waiting = attempt(#"flock() { sh -c "$later"; }; await_earlier_attempt job 60; echo work"#)
        let environment = ["PATH": "/usr/bin:/bin", "later": later[2]]
        let overtaken = try await FinishedProgram.run(waiting, environment: environment)
        #expect(overtaken.exitCode == 1 && overtaken.text == "later\n")
        #expect(overtaken.errors.contains("a later attempt of this step has started"))
    }
}

import Foundation

/// Lines in a test's output that `Tests/Lab/run-suite` reads.
enum Transcript {
    /// Notes a runbook that had work and ran to its end: a suite must run those that it names.
    static func noteRunbook(endedIn output: String, state: String?) {
        guard let state, let end = output.firstMatch(of: /rollbook: ([a-z-]+) done on lab.*\(run ([^)\s]+)\)/) else {
            return
        }
        // Their job is to check and to export, so they change nothing on a sound cluster.
        let onlyReads = ["preflight", "certificates-request"].contains(end.1)
        guard onlyReads || !RunFolder(path: "\(state)/runs/\(end.2)").changes.isEmpty else { return }
        print("ran: \(end.1)")
    }

    /// Notes the kinds of step that were at work when the newest run was killed.
    static func noteKill(state: String?) {
        guard let state, let run = try? FileManager.default.contentsOfDirectory(atPath: state + "/runs").max() else {
            return
        }
        let open = RunFolder(path: "\(state)/runs/\(run)").openChanges
        for kind in Set(open.map(RunFolder.kind)) { print("hit: \(kind)") }
    }
}

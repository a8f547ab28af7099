/// Lines in a test's output that `Tests/Lab/run-suite` reads.
enum Transcript {
    /// Notes a runbook that had work and ran to its end: a suite must run those that it names.
    static func noteRunbook(endedIn output: String, state: String?) {
        guard let state, let end = output.firstMatch(of: /rollbook: ([a-z-]+) done on lab.*\(run ([^)\s]+)\)/) else {
            return
        }
        // Preflight's job is to check, so it changes nothing on a sound cluster.
        guard end.1 == "preflight" || !RunFolder(path: "\(state)/runs/\(end.2)").changes.isEmpty else { return }
        print("ran: \(end.1)")
    }
}

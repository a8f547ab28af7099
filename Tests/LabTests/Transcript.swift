/// Lines in a test's output that `Tests/Lab/run-suite` reads.
enum Transcript {
    /// Notes a runbook that ran to its end: a suite must run those that it names.
    static func noteRunbook(endedIn output: String) {
        guard let end = output.firstMatch(of: /rollbook: ([a-z-]+) done on lab/) else { return }
        print("ran: \(end.1)")
    }
}

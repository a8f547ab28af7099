import RunEngine

/// How a script that changes a host has ended; `end_as` in `script-outcome.sh` takes the same names.
///
/// The exit codes are above those of shells and common tools, so that a syntax error or a failed command is never taken for an outcome.
enum ScriptOutcome: Int, Sendable, CaseIterable {
    case done = 0
    /// The script failed, and the host may be partly changed.
    case failed = 1
    /// The script failed before it changed anything.
    case unchanged = 80
    /// The change failed, and the host has its old state again.
    case rolledBack = 81
    /// The change is in place, but the script could not test it.
    case untested = 82
    /// A tool that the script ran has failed, and the reason is in that tool's output.
    case toolFailed = 83
}

extension OperationOutcome {
    /// The script's outcome.
    ///
    /// - Parameter earlier: the codes that this script had up to release 4d926d1. A resumed run can find them in an operation record.
    /// - Returns: `failed` for a code that has no other meaning.
    func ending(earlier: [Int: ScriptOutcome] = [:]) -> ScriptOutcome {
        ScriptOutcome(rawValue: exitCode) ?? earlier[exitCode] ?? .failed
    }
}

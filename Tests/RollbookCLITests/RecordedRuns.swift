import ClusterModel
import Journal
import TestSupport

extension StateDirectory {
    /// Records a run that began at `seconds` and ended with `result`; nil for one that has not ended.
    func record(
        _ seconds: Int64,
        _ runbook: String,
        _ cluster: ClusterID,
        _ result: RunEnd.Result?,
        _ code: ExitCode = .done,
        plan: [UInt8] = Array("{}".utf8)
    ) throws -> RunID {
        let run = RunID(moment: UTCMoment(seconds: seconds), random: 7)
        let begin = RunBegin(
            plan: ContentHash(of: plan),
            by: Operator(program: "rollbook test", host: "c", user: "u", pid: 1),
            cluster: cluster,
            runbook: runbook,
            steps: 0,
            previous: try witness(before: run)
        )
        let journal = try JournalWriter.create(
            in: try makeRun(run),
            plan: plan,
            begin: begin,
            clock: JournalClock(time: TestTime(), boot: "boot")
        )
        try journal.append(.lockTaken(LockTaken(epoch: 1)))
        if let result { try journal.append(.runEnd(RunEnd(result: result, exitCode: code))) }
        return run
    }
}

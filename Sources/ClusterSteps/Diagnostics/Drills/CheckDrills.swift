import ClusterModel
import RunEngine

/// `drill.judge`: fails if a drill of this run failed, so that the exit code and notifications report it.
struct CheckDrills: RepeatableStep {
    static let kind = "drill.judge"
    static let summary = "Fail if a drill of this run had a gap that was too long"
    static let stepClass = StepClass.read

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let policy = facts.cluster.drills ?? DrillPolicy()
        return .change([
            PlannedChange(
                "PASS with gaps up to \(policy.budget / 1000) s (kept connections: \(policy.keptBudget / 1000) s); a gap of \(policy.limit / 1000) s aborts"
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let drills = try context.drills()
        let failed = drills.filter { $0.verdict != .pass }.map { "\($0.fault) on \($0.host)" }
        guard !drills.isEmpty else {
            throw OperatorMessage(.stepFailed, "nothing was drilled", next: "rollbook plan failover-drill -v")
        }
        guard failed.isEmpty else {
            throw OperatorMessage(
                .stepFailed,
                "FAIL: \(failed.listed)",
                state: "The cluster is healthy again",
                next: FailoverReview.remedy
            )
        }
        return StepNote()
    }
}

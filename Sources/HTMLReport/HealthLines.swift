import ClusterModel
package import RunEngine

extension HealthHistory {
    /// The cluster's health before and after the run, one finding a line; empty if the run compared nothing.
    package func lines(in plan: Plan) -> [String] {
        guard let before else { return [] }
        let earlier = Self.lines("before", before.findings)
        guard let after else { return earlier }
        guard !after.findings.isEmpty else { return earlier + Self.lines("after", []) }
        let new = newFindings(in: plan)
        let others = after.findings.filter { [known = Set(new)] in !known.contains($0) }
        return earlier + new.lines.map { "after, new: \($0)" } + others.lines.map { "after: \($0)" }
    }

    private static func lines(_ moment: String, _ findings: [HealthSnapshot.Finding]) -> [String] {
        (findings.isEmpty ? ["healthy"] : findings.lines).map { "\(moment): \($0)" }
    }
}

import ClusterModel
package import RunEngine

extension ApplicationHistory {
    private static let none = "no application was without a ready pod"

    /// What the applications noticed of the run, a line for each; empty if that was not measured.
    package func lines(in plan: Plan) -> [String] {
        if let count {
            return [count.headline]
                + count.lacking.map { "\($0.application) has \($0.ready) of \($0.desired) pods ready" }
        }
        let lines = downtimes(in: plan).map {
            "\($0.application) had no ready pod \($0.length), in the turn of \($0.hosts.map(\.text).shortened(to: 3))"
        }
        return lines.isEmpty && isComplete ? [Self.none] : lines
    }

    /// The same for the summary line, with only the first applications.
    package func summary(in plan: Plan) -> String? {
        if let count {
            let others = count.lacking.map(\.application.id).shortened(to: 5)
            return count.headline + (others.isEmpty ? "" : " (not yet: \(others))")
        }
        let down = downtimes(in: plan).map { "\($0.application.id) \($0.length)" }
        guard !down.isEmpty else { return isComplete ? Self.none : nil }
        return "\(counted(down.count, "application")) had no ready pod (\(down.shortened(to: 5)))"
    }
}

extension ApplicationCount {
    fileprivate var headline: String { "\(complete) of \(total) workloads have their pods" }
}

extension ApplicationHistory.Downtime {
    fileprivate var length: String {
        guard isOver else { return "at the last check" }
        let time = duration < .minutes(1) ? "\(duration.components.seconds)s" : duration.brief
        return isUpperBound ? "for at most \(time)" : "for \(time)"
    }
}

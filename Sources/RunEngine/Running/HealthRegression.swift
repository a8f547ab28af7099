import ClusterModel

/// What worked before a run and does not work now, as a message for the operator.
struct HealthRegression {
    let findings: [HealthSnapshot.Finding]
    /// The steps since the last comparison that found nothing worse.
    let changes: [PlannedStep]

    /// For a run that stops before the next host's turn.
    func stopping(_ run: RunID) -> OperatorMessage {
        OperatorMessage(
            .deadline,
            at: HealthHistory.gate,
            event,
            state: "\(origin). The run has stopped before its next change",
            next: "rollbook health; fix the cause, then rollbook resume \(run). "
                + "To continue without a fix: rollbook resume \(run) --ignore \(names.joined(separator: ","))"
        )
    }

    var atEnd: OperatorMessage {
        OperatorMessage(
            .partial,
            at: HealthHistory.gate,
            event,
            state: "\(origin). The run has no steps left",
            next: "rollbook health"
        )
    }

    private var event: String {
        let isCertain = findings.contains { $0.state != .unknown }
        return "the cluster \(isCertain ? "is" : "may be") worse than before the run: \(findings.summary)"
    }

    private var origin: String {
        let hosts = Set(findings.compactMap(\.name.host))
        let onTheseHosts = changes.filter { hosts.contains($0.host) }
        let steps = (onTheseHosts.isEmpty ? changes : onTheseHosts).map(\.id.text).uniqued
        guard !steps.isEmpty else { return "This was first seen at the end of the run" }
        let earlier = steps.count > 3 ? " and \(steps.count - 3) earlier" : ""
        let noun = steps.count == 1 ? "step" : "the steps"
        return "This was first seen after \(noun) \(steps.suffix(3).joined(separator: ", "))\(earlier)"
    }

    /// The narrowest short list of names that covers all findings.
    private var names: [String] {
        let groups = Dictionary(grouping: findings.map(\.name), by: \.onAnyHost)
        return groups.map { wide, names in Set(names).count == 1 ? names[0] : wide }.map(\.description).sorted()
    }
}

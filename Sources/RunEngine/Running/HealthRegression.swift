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
            next: "\(diagnosis); fix the cause, then rollbook resume \(run). "
                + "To continue without a fix: rollbook resume \(run) --ignore \(names.joined(separator: ","))"
        )
    }

    var atEnd: OperatorMessage {
        OperatorMessage(
            .partial,
            at: HealthHistory.gate,
            event,
            state: "\(origin). The run has no steps left",
            next: diagnosis
        )
    }

    /// For a recovery whose steps are done, and whose cluster does not work.
    var unrepaired: OperatorMessage {
        OperatorMessage(
            .partial,
            at: HealthHistory.gate,
            "the cluster has not recovered: \(findings.summary)",
            state: "The run has no steps left, and need not be repeated",
            next: "fix the cause, then check the cluster: rollbook health"
        )
    }

    static func withoutBaseline(_ problem: String, of run: RunID, ignoring names: [String]) -> OperatorMessage {
        OperatorMessage(
            .deadline,
            at: HealthHistory.gate,
            "Rollbook cannot read what works now, so it could not notice damage: \(problem)",
            state: "The run has stopped before its next change",
            next: "rollbook health; fix the cause, then rollbook resume \(run). "
                + "To continue without that check: rollbook resume \(run) --ignore \(names.joined(separator: ","))"
        )
    }

    /// `health` does not explain why a pod of an application fails.
    private var diagnosis: String {
        guard let name = findings.first?.name, name.part == .application, let subject = name.subject else {
            return "rollbook health"
        }
        return "kubectl -n \(subject.prefix { $0 != "/" }) get pods,events -o wide"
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

    /// Each finding by its own name, because a wider one would turn off the check for the hosts that are still to come.
    ///
    /// The message must fit into a record of the journal, so after very many findings, the next stop names the rest.
    private var names: [String] { findings.map(\.name.exact.description).uniqued.prefix(40).sorted() }
}

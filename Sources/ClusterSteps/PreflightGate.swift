import ClusterModel
import RunEngine

/// `preflight.ready`: the checks find nothing that stops a host from working; other runbooks require it before they start.
///
/// kubeadm repeats almost none of its checks when it upgrades. The gate fixes nothing: a fixable problem closes it like any other, and the
/// message names the runbook that fixes it.
struct PreflightGate: Gate {
    static let kind = "preflight.ready"
    static let summary = "Preflight finds nothing that must be fixed"

    @Parameter("only these checks, by name (default all)") var checks: [String]?
    @Parameter("only these hosts, a selector (default all)") var on: String?

    /// Every check, in read-only mode.
    private func all() throws -> [any PreflightCheck] {
        let wanted = checks.map(Set.init)
        let known = Set(StepCatalogue.checks.map { $0.name })
        if let unknown = wanted?.subtracting(known).min() {
            throw OperatorMessage(.invalidInput, "there is no check '\(unknown)'")
        }
        return StepCatalogue.checks.filter { wanted?.contains($0.name) ?? true }.map {
            $0.init()
        }
    }

    private func hosts(in cluster: Cluster) throws -> [Host] {
        guard let on else { return cluster.hosts }
        do { return try HostSelector(on).hosts(in: cluster) } catch {
            throw OperatorMessage(.invalidInput, "\(error)")
        }
    }

    func facts(in cluster: Cluster) -> [FactRequest] {
        guard let checks = try? all(), let hosts = try? hosts(in: cluster) else { return [] }
        return checks.flatMap { check in
            let concerned = hosts.filter { check.concerns($0, in: cluster) }
            let own = concerned.flatMap { check.facts(on: StepTarget(host: $0, cluster: cluster)) }
            return concerned.isEmpty ? [] : own + check.sharedFacts(in: cluster)
        }
    }

    func evaluate(_ facts: any FactReader) async throws -> GateVerdict {
        try await evaluate(facts, on: GateOccasion())
    }

    func evaluate(_ facts: any FactReader, on occasion: GateOccasion) async throws -> GateVerdict {
        var remarks: [String] = []
        var findings: [OperatorMessage] = []
        let checks = try all()
        // A host that `on` selects is checked even if the plan has no steps on it.
        let spared = on == nil ? occasion : GateOccasion(without: occasion.without)
        let hosts = try hosts(in: facts.cluster).filter { !spared.spares($0) }
        var isFinal = false
        for host in hosts {
            for check in checks {
                let decision = try await check.decide(facts, on: StepTarget(host: host, cluster: facts.cluster))
                let place = "\(host.name)/\(type(of: check).kind)"
                switch decision {
                case .noop: continue
                case .warning(let finding, let next): remarks.append("\(place): \(finding.followed(by: next))")
                case .blocked(let message), .blockedUntil(_, let message):
                    findings.append(message.completed(place: place))
                    isFinal = isFinal || (message.code == .refused && type(of: check).isLasting)
                case .unknown(let kind): findings.append(OperatorMessage(.refused, at: place, "waiting for \(kind)"))
                case .change: continue
                }
            }
        }
        guard let first = findings.first else {
            return .open(
                detail:
                    "\(counted(checks.count, "check")) on \(counted(hosts.count, "host")) \(checks.count == 1 ? "finds" : "find") nothing to fix",
                remarks: remarks
            )
        }
        let more = findings.count > 1 ? " (and \(findings.count - 1) more)" : ""
        return .closed(
            OperatorMessage(
                .refused,
                at: first.place,
                first.event + more,
                state: "Nothing was changed",
                next: "rollbook plan preflight shows all of them"
            ),
            isFinal: isFinal
        )
    }
}

import ClusterModel

/// The next step for some findings of health, with the command that loses least.
struct Repair: Sendable {
    /// Which findings it is for.
    struct Scope: Sendable {
        /// Nil for all hosts, and for findings without a host.
        var hosts: Set<HostName>?
        let parts: Set<HealthPart>

        /// All that fails on a master without files or valid certificates, and with the control plane.
        static let controlPlane: Set<HealthPart> = [
            .etcd, .etcdLeader, .etcdMembers, .apiServer, .scheduler, .controllerManager, .kubelet, .runtime, .unit,
            .node, .unseen,
        ]

        func contains(_ finding: HealthFinding) -> Bool {
            parts.contains(finding.part) && (hosts.map { finding.host.map($0.contains) ?? false } ?? true)
        }
    }

    struct Command: Sendable {
        let runbook: String
        let text: String
    }

    let scope: Scope
    /// A cause that no other finding names; those in `scope` become its effects.
    var cause: (severity: HealthFinding.Severity, part: HealthPart, hosts: [HostName], what: String)?
    /// A sentence that leads to the command.
    var advice: String
    var command: Command?
    /// The damage is not certain, so the finding's own next step, such as reading a log, stays in front.
    var isConditional = false

    /// The findings with this repair as their next step.
    func applied(to findings: [HealthFinding]) -> [HealthFinding] {
        guard let cause else {
            return findings.map { finding in
                guard scope.contains(finding), finding.command == nil else { return finding }
                return finding.repaired(by: command?.text, isConditional ? "\(finding.advice). \(advice)" : advice)
            }
        }
        let hosts: [HostName?] = cause.hosts.isEmpty ? [nil] : cause.hosts
        let roots = hosts.map {
            HealthFinding(cause.severity, cause.part, on: $0, cause.what, next: "").repaired(by: command?.text, advice)
        }
        // The cause says it better than a finding of its own part on the same host.
        let others = findings.filter { $0.part != cause.part || !hosts.contains($0.host) }
        return roots
            + others.map { finding in
                var effect = finding
                if scope.contains(finding) {
                    effect.suspects.insert(HealthFinding.Suspect(cause.part, on: hosts[0]), at: 0)
                }
                return effect
            }
    }
}

package import ClusterModel

/// Something that is down or wrong, and where to look for its cause.
package struct HealthFinding: Sendable, Hashable {
    package enum Severity: String, Sendable, Hashable, CaseIterable {
        /// The part does not work.
        case down
        /// The part works, but should be fixed.
        case wrong
        /// The part is slow, which does not change the verdict.
        case slow
    }

    /// A finding that would explain another.
    struct Suspect: Sendable, Hashable {
        let part: HealthPart
        /// Nil matches any host.
        var host: HostName?
        var subject: String?

        /// While an alarm is active, etcd refuses writes, so every lease expires.
        static let etcdAlarm = Suspect(.etcdMembers, subject: alarmSubject)
        static let alarmSubject = "alarm"

        init(_ part: HealthPart, on host: HostName? = nil, subject: String? = nil) {
            self.part = part
            self.host = host
            self.subject = subject
        }
    }

    package let severity: Severity
    package let part: HealthPart
    /// Nil if the finding is not about a single host.
    package let host: HostName?
    package let what: String
    /// What to do; if there is a `command`, the sentence that introduces it.
    package private(set) var advice: String
    /// The complete command line that repairs the problem, if there is one.
    package private(set) var command: String?
    /// Which instance of the part the finding is about, such as a workload's name.
    var subject: String?
    /// Whether the same fault shows on another host after pods have moved, as that of a Deployment does.
    var movesWithPods = false
    /// The possible causes, most likely first.
    var suspects: [Suspect] = []
    /// The text for the headline, if this finding keeps the cluster from working.
    var outage: String?
    /// Whether the finding cannot be intended or a false alarm, so that silencing its part does not hide it.
    var isCertain = false

    init(_ severity: Severity, _ part: HealthPart, on host: HostName? = nil, _ what: String, next: String) {
        self.severity = severity
        self.part = part
        self.host = host
        self.what = what
        advice = next
    }

    package var next: String { command.map { "\(advice): \($0)" } ?? advice }

    func repaired(by command: String?, _ advice: String) -> Self {
        var finding = self
        (finding.advice, finding.command) = (advice, command)
        return finding
    }

    func about(_ subject: String) -> Self {
        var finding = self
        finding.subject = subject
        return finding
    }

    func movingWithPods(_ moves: Bool = true) -> Self {
        var finding = self
        finding.movesWithPods = moves
        return finding
    }

    /// Returns this finding as an effect of the first of these parts that has a finding on the same host.
    func explained(by parts: HealthPart...) -> Self {
        host == nil ? self : explained(by: parts.map { Suspect($0, on: host) })
    }

    func explained(by suspects: [Suspect]) -> Self {
        var finding = self
        finding.suspects += suspects
        return finding
    }

    func asOutage(_ text: String) -> Self {
        var finding = self
        finding.outage = text
        return finding.certain()
    }

    func certain(_ isCertain: Bool = true) -> Self {
        var finding = self
        finding.isCertain = isCertain
        return finding
    }
}

extension Silences {
    /// The operator's reason, if the finding is silenced.
    func reason(for finding: HealthFinding) -> String? { finding.isCertain ? nil : self[finding.part] }
}

package import ClusterModel

/// Something that is down or wrong, and where to look for its cause.
package struct HealthFinding: Sendable, Hashable {
    package enum Severity: String, Sendable, Hashable, CaseIterable {
        /// It does not work.
        case down
        /// It works, but should not stay that way.
        case wrong
        /// It does not change the verdict.
        case slow
    }

    /// A finding that would explain another.
    struct Suspect: Sendable, Hashable {
        let part: HealthPart
        /// Nil for any.
        var host: HostName?
        var subject: String?

        /// With an alarm etcd refuses writes, so every lease runs out.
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
    /// Nil when it is about no one host.
    package let host: HostName?
    package let what: String
    /// What to do; with a `command`, the sentence that leads to it.
    package private(set) var advice: String
    /// The whole command line that repairs it, if there is one.
    package private(set) var command: String?
    /// Which of several of its part, such as a workload's name.
    var subject: String?
    /// The likeliest first.
    var suspects: [Suspect] = []
    /// What the headline says where this keeps the cluster from working.
    var outage: String?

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

    /// The same, as an effect of the first of these parts that has a finding on its own host.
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
        return finding
    }
}

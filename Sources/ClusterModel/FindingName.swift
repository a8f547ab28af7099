/// The name of a finding of `health`, such as `system-pods/coredns@worker1`.
///
/// A name without a subject or a host also stands for all findings that have one. `health` stands for all parts.
package struct FindingName: Sendable, Hashable, Codable, CustomStringConvertible {
    private static let allParts = "health"

    package let part: HealthPart?
    package let subject: String?
    package let host: HostName?

    package init(_ part: HealthPart?, subject: String? = nil, on host: HostName? = nil) {
        self.part = part
        self.subject = subject
        self.host = host
    }

    /// Reads `PART[/SUBJECT][@HOST]`; nil for any other text.
    package init?(parsing text: String) {
        guard let match = text.wholeMatch(of: /([a-z-]+)(?:\/([^@\s]+))?(?:@(.+))?/) else { return nil }
        let part = HealthPart(rawValue: String(match.1))
        let host = match.3.flatMap { HostName(String($0)) }
        guard part != nil || match.1 == Self.allParts && match.2 == nil else { return nil }
        guard host != nil || match.3 == nil else { return nil }
        self.init(part, subject: match.2.map(String.init), on: host)
    }

    package var description: String {
        (part?.rawValue ?? Self.allParts) + (subject.map { "/\($0)" } ?? "") + (host.map { "@\($0)" } ?? "")
    }

    package var onAnyHost: FindingName { FindingName(part, subject: subject) }

    /// The name that stands for this finding alone: a bare `dns` would also stand for the DNS of every host.
    package var exact: FindingName { subject == nil && host == nil ? FindingName(part, subject: "cluster") : self }

    /// Whether one of `names` is this name, or stands for it; the subject `shop` also stands for `shop/web`.
    package func isCovered(by names: Set<FindingName>) -> Bool {
        let subjects = [exact.subject, subject.map { String($0.prefix { $0 != "/" }) }, nil]
        return [host, nil].contains { host in
            subjects.contains { names.contains(FindingName(part, subject: $0, on: host)) }
                || names.contains(FindingName(nil, on: host))
        }
    }
}

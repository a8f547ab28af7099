/// Until when a minor release of Kubernetes gets security fixes.
///
/// Source: kubernetes.io/releases, from `data/releases` of its website.
package struct KubernetesSupport: Sendable, Hashable {
    private static let lastDays = [
        24: "2023-07-28", 25: "2023-10-28", 26: "2024-02-28", 27: "2024-07-16", 28: "2024-10-22", 29: "2025-02-28",
        30: "2025-07-15", 31: "2025-11-11", 32: "2026-02-28", 33: "2026-06-28", 34: "2026-10-27", 35: "2027-02-28",
        36: "2027-06-28", 37: "2027-10-28",
    ]

    /// The newest minor release that this build knows, such as `1.37`.
    package static var newestRelease: String { "1.\(lastDays.keys.max() ?? 0)" }

    package let end: UTCMoment

    /// Nil for a release whose date this build does not know.
    package init?(of version: KubernetesVersion) {
        guard version.major == 1, let day = Self.lastDays[version.minor], let end = UTCMoment(day + "T23:59:59Z") else {
            return nil
        }
        self.end = end
    }

    /// For a release after the last known one: there are three in a year.
    package static func estimatedEnd(of version: KubernetesVersion) -> UTCMoment? {
        guard let last = lastDays.max(by: { $0.key < $1.key }), version.minor > last.key,
            let end = UTCMoment(last.value + "T23:59:59Z")
        else { return nil }
        return UTCMoment(seconds: end.seconds + Int64(version.minor - last.key) * 122 * 86400)
    }

    package func text(at now: UTCMoment) -> String {
        now > end ? "support ended on \(end.date)" : "supported until \(end.date)"
    }
}

/// A version of Kubernetes as an operator names it: `1.34.3`, or `1.34` for the newest patch of that minor.
package struct WantedVersion: Sendable, Hashable, CustomStringConvertible {
    package let minor: Int
    /// Nil for the newest patch.
    package let exact: KubernetesVersion?

    package init(_ version: KubernetesVersion) { (minor, exact) = (version.minor, version) }
    package init(newestOf minor: Int) { (self.minor, exact) = (minor, nil) }

    package init?(_ text: some StringProtocol) {
        guard let match = String(text).wholeMatch(of: /v?1\.(0|[1-9][0-9]{0,2})(?:\.(0|[1-9][0-9]{0,8}))?/),
            let minor = Int(match.1)
        else { return nil }
        self.minor = minor
        exact = match.2.flatMap { Int($0) }.map { KubernetesVersion(1, minor, $0) }
    }

    package var description: String { exact?.description ?? "1.\(minor)" }
}

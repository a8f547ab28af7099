/// A release of Kubernetes, etcd or a container runtime, as far as skew rules look at it: `1.32.13`.
///
/// Source: <https://kubernetes.io/releases/version-skew-policy/>; what follows the three numbers (`-rc.1`, `+k3s1`) plays no part in it.
package struct ProgramVersion: Sendable, Hashable, Comparable, CustomStringConvertible {
    package let major: Int
    package let minor: Int
    package let patch: Int

    package init(_ major: Int, _ minor: Int, _ patch: Int) {
        self.major = major
        self.minor = minor
        self.patch = patch
    }

    /// Reads `1.32.13`, `v1.32.13`, `v1.32.13-1.1` or `v1.32.13+build`; nil for everything else.
    package init?(_ text: some StringProtocol) {
        let numbers = text.dropFirst(text.first == "v" ? 1 : 0).prefix { $0 != "-" && $0 != "+" }
        let parts = numbers.split(separator: ".", omittingEmptySubsequences: false)
        guard parts.count == 3, parts.allSatisfy({ $0.allSatisfy { ("0"..."9").contains($0) } }),
            let major = Int(parts[0]), let minor = Int(parts[1]), let patch = Int(parts[2])
        else { return nil }
        self.init(major, minor, patch)
    }

    /// The first word that begins with three numbers, of a line or an image's name; nil when there is none.
    package init?(in text: String) {
        for word in text.split(whereSeparator: { $0.isWhitespace || $0 == "\"" || $0 == "," }) {
            // An image's tag stands behind its last colon, and before a digest.
            let named = word.split(separator: "@").first ?? word
            let tag = named.split(separator: ":").last ?? named
            let parts = tag.drop { $0 == "v" }.split(separator: ".", maxSplits: 2)
            guard parts.count == 3, let major = Int(parts[0]), let minor = Int(parts[1]),
                let patch = Int(parts[2].prefix { $0.isNumber })
            else { continue }
            self.init(major, minor, patch)
            return
        }
        return nil
    }

    package static func < (left: Self, right: Self) -> Bool {
        (left.major, left.minor, left.patch) < (right.major, right.minor, right.patch)
    }

    /// The three numbers, `1.32.13`.
    package var description: String { "\(major).\(minor).\(patch)" }
    /// `v1.32.13`, as Kubernetes itself writes it.
    package var tag: String { "v\(description)" }
    /// `1.32`, the name of a package repository.
    package var release: String { "\(major).\(minor)" }

    /// How many minor releases this one is ahead of another; nil across major releases, which no rule covers.
    package func minors(ahead other: ProgramVersion) -> Int? {
        major == other.major ? minor - other.minor : nil
    }
}

package typealias KubernetesVersion = ProgramVersion

/// Stored and sent as its text.
extension ProgramVersion: Codable {
    package init(from decoder: any Decoder) throws {
        let text = try decoder.singleValueContainer().decode(String.self)
        guard let version = ProgramVersion(text) else {
            throw InvalidIdentifier(text: text, expected: "Kubernetes version")
        }
        self = version
    }

    package func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        try container.encode(description)
    }
}

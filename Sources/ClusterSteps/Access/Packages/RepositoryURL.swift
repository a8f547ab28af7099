import ClusterModel

/// The URL of a package repository, which may have a login in it.
///
/// Guarantee: printing, interpolating and encoding it mask the login. Only `withLogin` has it.
struct RepositoryURL: Sendable, Hashable, Codable, CustomStringConvertible, CustomReflectable {
    /// Only for the script that writes it into a host's repository file.
    let withLogin: String

    init(_ text: String) { withLogin = text }

    init(from decoder: any Decoder) throws { withLogin = try decoder.singleValueContainer().decode(String.self) }

    func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        try container.encode(description)
    }

    static func official(_ manager: PackageTool) -> Self {
        Self("https://pkgs.k8s.io/core:/stable:/v1.0/\(manager == .apt ? "deb" : "rpm")/")
    }

    var description: String { withLogin.withLoginsMasked }
    var customMirror: Mirror { Mirror(self, children: []) }

    /// For the arguments of a command, which sudo logs.
    var withoutLogin: String { description.replacing("://***@", with: "://") }

    /// The URL with another minor in the place of its `v1.N`.
    func ofMinor(_ minor: Int) -> Self {
        let parts = withLogin.split(separator: "/", omittingEmptySubsequences: false).map { part in
            part.hasPrefix("v1.") && part.count > 3 && part.dropFirst(3).allSatisfy(\.isNumber)
                ? "v1.\(minor)" : String(part)
        }
        return Self(parts.joined(separator: "/"))
    }

    /// Flat repositories, such as the official ones, have a folder for each minor.
    func isFolder(of version: KubernetesVersion) -> Bool { description.contains("/v\(version.release)/") }
}

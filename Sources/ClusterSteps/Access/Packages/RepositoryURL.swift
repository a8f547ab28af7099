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
        Self("https://pkgs.k8s.io/core:/stable:/v1.00/\(manager == .apt ? "deb" : "rpm")/")
    }

    var description: String { withLogin.withLoginsMasked }
    var customMirror: Mirror { Mirror(self, children: []) }

    /// For the arguments of a command, which the process list of a host can show.
    var withoutLogin: String { description.replacing("://***@", with: "://") }

    /// The URL with another minor in the place of each `1.NN` in its path.
    func ofMinor(_ minor: Int) -> Self {
        let server = withLogin.prefixMatch(of: /[a-z+]*:\/\/[^\/]*/)?.output ?? ""
        return Self(server + Self.word(String(withLogin.dropFirst(server.count)), ofMinor: minor))
    }

    /// The same for a path or a suite; `repository-entries.sh` has this rule too.
    static func word(_ text: String, ofMinor minor: Int) -> String {
        text.replacing(/(^|[^0-9.])1\.[0-9]{2}(?![0-9]|\.[0-9])/) { "\($0.1)1.\(minor)" }
    }
}

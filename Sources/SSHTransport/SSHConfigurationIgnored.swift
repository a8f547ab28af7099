import ClusterModel

/// Directives by which ssh would take another way to a host, or log in otherwise, and Rollbook does not.
///
/// An operator who relies on one of these needs a warning; the other ignored directives change neither route nor login.
enum SSHConfigurationIgnored: String, Sendable, CaseIterable {
    case addressFamily = "AddressFamily"
    case bindAddress = "BindAddress"
    case bindInterface = "BindInterface"
    case canonicalizeHostname = "CanonicalizeHostname"
    case knownHostsCommand = "KnownHostsCommand"
    case pkcs11Provider = "PKCS11Provider"
    case proxyUseFdpass = "ProxyUseFdpass"
    case pubkeyAuthentication = "PubkeyAuthentication"
    case revokedHostKeys = "RevokedHostKeys"

    init?(keyword: String) {
        guard let found = Self.allCases.first(where: { $0.rawValue.lowercased() == keyword }) else { return nil }
        self = found
    }

    /// Whether this value asks for nothing that Rollbook does not do anyway.
    func isHarmless(_ value: String) -> Bool {
        let harmless =
            switch self {
            case .addressFamily: ["any"]
            case .bindAddress, .bindInterface: [""]
            case .canonicalizeHostname, .proxyUseFdpass: ["no", "false"]
            case .pubkeyAuthentication: ["yes", "true", "host-bound", "unbound"]
            case .knownHostsCommand, .pkcs11Provider, .revokedHostKeys: ["none"]
            }
        return harmless.contains(value.lowercased())
    }

    /// One line: what is not done, and what to do instead.
    func warning(at location: SourceLocation) -> Diagnostic {
        let instead =
            switch self {
            case .addressFamily: "write the address that is meant"
            case .bindAddress, .bindInterface: "set a route, or use a ProxyCommand"
            case .canonicalizeHostname: "write whole names"
            case .knownHostsCommand: "keep the keys in known_hosts"
            case .pkcs11Provider: "load it into the agent with ssh-add -s"
            case .proxyUseFdpass: "let the ProxyCommand pass the bytes itself"
            case .pubkeyAuthentication: "Rollbook logs in with keys only"
            case .revokedHostKeys: "mark the keys as @revoked in known_hosts"
            }
        return Diagnostic(.warning, at: location, "\(rawValue) is not supported and not followed: \(instead)")
    }
}

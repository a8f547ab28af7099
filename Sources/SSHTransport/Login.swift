import CLibSSH2
import FoundationEssentials
import RemoteShell

/// A key to try: what it is called in messages, and how it signs.
struct LoginKey: Sendable {
    enum Secret: Sendable {
        /// The bytes of the file and a zero byte, for libssh2 to read.
        case file([UInt8], passphrase: String?)
        case key(SigningKey)
        /// The agent at a socket signs with the key that it knows by this blob.
        case agent(socket: String, key: [UInt8])
    }

    /// `ssh-ed25519 SHA256:… (/root/.ssh/id_ed25519)`.
    let name: String
    /// The public key or certificate that is offered; nil when the file does not show it without its secret.
    let blob: UserKeyBlob?
    let secret: Secret

    init(_ blob: UserKeyBlob?, place: String, secret: Secret) {
        self.blob = blob
        self.secret = secret
        name = blob.map { "\($0.type) \(HostKey.fingerprint(of: $0.plainKey ?? $0.bytes)) (\(place))" } ?? place
    }

    /// The same secret for a certificate of this key.
    func with(_ certificate: UserKeyBlob, place: String) -> LoginKey {
        LoginKey(certificate, place: place, secret: secret)
    }

    /// The public key as a line of authorized_keys, or nil when it is not known.
    var publicLine: String? { blob.map { "\($0.type) \(Data($0.bytes).base64EncodedString())" } }
}

/// The state of a login: keys still to try, and what became of those that were tried.
struct Login: Sendable {
    /// Failures that concern one key only; the next one may do.
    static let refusals = [
        LIBSSH2_ERROR_AUTHENTICATION_FAILED, LIBSSH2_ERROR_PUBLICKEY_UNVERIFIED, LIBSSH2_ERROR_FILE,
        LIBSSH2_ERROR_KEYFILE_AUTH_FAILED, LIBSSH2_ERROR_METHOD_NONE,
    ]

    private var remaining: ArraySlice<LoginKey>
    private let unusable: [LinkFault]
    private var refused: [String] = []
    private var problems: [String] = []

    init(_ credentials: Credentials) {
        remaining = credentials.keys[...]
        unusable = credentials.problems
    }

    var current: LoginKey? { remaining.first }

    mutating func refuse(_ key: LoginKey, by failure: LibraryFailure, agentFailed: Bool) {
        remaining = remaining.dropFirst()
        if agentFailed { return problems.append("the SSH agent did not sign with key \(key.name)") }
        switch failure.code {
        case LIBSSH2_ERROR_FILE, LIBSSH2_ERROR_KEYFILE_AUTH_FAILED, LIBSSH2_ERROR_METHOD_NONE:
            if case .file(_, .some) = key.secret {
                problems.append("wrong passphrase for key \(key.name)")
            } else {
                problems.append("libssh2 cannot read key \(key.name)")
            }
        default:
            refused.append(key.name)
        }
    }

    /// Why no key served, as one sentence.
    func fault(at endpoint: Endpoint) -> LinkFault {
        var parts = problems
        if !refused.isEmpty { parts.append("the server refused user \(endpoint.user) with \(refusedKeys)") }
        parts += unusable.map(\.event)
        if parts.isEmpty { parts = ["there is no key to log in with as \(endpoint.user)"] }
        let remedy = LinkFault(joining: unusable.filter { !$0.isOfAgent })?.next
        return LinkFault(
            .authenticationFailed,
            "\(parts.joined(separator: "; ")) (\(endpoint.text))",
            next: refused.isEmpty
                ? remedy
                : "add the public key to authorized_keys of \(endpoint.user) on \(endpoint.name), or name another key; "
                    + "if it is there already, sshd's log on that host says why it refuses"
        )
    }

    /// The server had enough before a key served.
    func fault(at endpoint: Endpoint, saying text: String) -> LinkFault? {
        guard !refused.isEmpty else { return nil }
        return LinkFault(
            .authenticationFailed,
            "login as \(endpoint.user) refused: \(text), with \(refusedKeys) (\(endpoint.text))",
            next: "name the right key: identityFile in the inventory, or IdentityFile in ~/.ssh/config"
        )
    }

    private var refusedKeys: String {
        "\(refused.count == 1 ? "key" : "keys") \(refused.joined(separator: " and "))"
    }
}

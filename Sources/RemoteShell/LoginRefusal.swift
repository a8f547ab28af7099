import ClusterModel

/// Why a login that sshd has accepted ran no command, by what the host said.
struct LoginRefusal {
    /// The last line of standard output.
    let output: String?
    let errorOutput: String

    func error(on host: HostName) -> TransportError {
        let complaint = Self.lastLines(of: errorOutput)
        // These are sshd's own words; a banner may also speak of passwords and restrictions.
        if complaint.contains("Password change required") {
            return refusal(
                "the login user's password has expired, so no command runs: \(complaint)",
                Self.renewal,
                host
            )
        }
        // A restricted shell complains on standard error, and an SFTP-only login or nologin on standard output.
        guard let said = complaint.contains(/: restricted\b/) ? complaint : output else {
            // A host that is booting or shutting down also ends a session like this, so another attempt may work.
            return .closedEarly(on: host, saying: complaint)
        }
        return refusal(
            "Rollbook needs a shell, and this login has none: \(said)",
            "log in as a user with an unrestricted shell, and without a forced command",
            host
        )
    }

    /// A key does not help with an expired password, because PAM checks the account all the same.
    static let renewal =
        "as root on the host: passwd USER; or, so that it never expires again: "
        + #"chage --lastday "$(date +%F)" --maxdays -1 USER"#

    /// Warnings of the login shell come first, and the cause last.
    static func lastLines(of text: String) -> String {
        // sudo warns if the host's own name is not in /etc/hosts, and that is never why it refuses.
        let lines = text.split(whereSeparator: \.isNewline).filter { !$0.contains("unable to resolve host") }
        return lines.suffix(3).map { String($0.prefix(300)) }.joined(separator: " ")
    }

    private func refusal(_ event: String, _ next: String, _ host: HostName) -> TransportError {
        // A forced command has run, and may have started ours.
        TransportError(.noShell, host: host, event, next: next, commandMayHaveStarted: output != nil)
    }
}

extension TransportError {
    static func closedEarly(on host: HostName, saying said: String = "") -> TransportError {
        let event = "the channel closed before the command's end was reported" + (said.isEmpty ? "" : ": \(said)")
        return TransportError(.lost, host: host, event, commandMayHaveStarted: true)
    }
}

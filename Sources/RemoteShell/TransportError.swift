package import ClusterModel

/// Why a host could not be reached, or why a command has no known result.
package struct TransportError: Error, Sendable, Hashable, CustomStringConvertible {
    package enum Kind: String, Sendable, Hashable, CaseIterable {
        case nameNotResolved, refused, connectTimeout, handshakeTimeout, notSSH, handshakeFailed
        case hostKeyUnknown, hostKeyChanged, hostKeyRevoked, wrongMachine
        case authenticationFailed, localFile
        /// The link ended, or the channel closed, before the command's trailer came.
        case lost
        case deadline, idle, cancelled
        /// The local sink or source threw (disk full, say); the command's outcome is not known.
        case localStream
        /// `sudo` refused before the command began: nothing ran.
        case becomeRefused
        /// The host closed the channel normally before the command started: the login may not run a shell.
        case noShell
    }

    package let kind: Kind
    package let host: HostName
    /// What happened, with address and port: `connection refused (10.9.0.13:22)`.
    package let event: String
    /// The next command or action, when there is one.
    package let next: String?
    /// Whether bytes of a command may have reached the host: then its outcome is unknown, not failed.
    package let commandMayHaveStarted: Bool

    package init(
        _ kind: Kind,
        host: HostName,
        _ event: String,
        next: String? = nil,
        commandMayHaveStarted: Bool = false
    ) {
        self.kind = kind
        self.host = host
        self.event = event
        self.next = next
        self.commandMayHaveStarted = commandMayHaveStarted
    }

    package var exitCode: ExitCode {
        switch kind {
        case .hostKeyUnknown, .hostKeyChanged, .hostKeyRevoked, .wrongMachine, .localFile: .security
        case .becomeRefused, .noShell: .refused
        case .localStream: .storage
        case .deadline, .idle: commandMayHaveStarted ? .outcomeUnknown : .deadline
        case .lost, .cancelled: commandMayHaveStarted ? .outcomeUnknown : .unreachable
        default: .unreachable
        }
    }

    /// Whether the login worked and a command took too long; a dead link ends earlier, as `lost`, when sshd misses its keepalives.
    package var isOfSlowHost: Bool { kind == .deadline || kind == .idle }

    /// Whether the host did not answer, or not in time, so that a later attempt may work.
    package var mayPass: Bool { isOfSlowHost || exitCode == .unreachable || exitCode == .outcomeUnknown }

    package var message: OperatorMessage {
        let unchanged = isOfSlowHost ? "Nothing was changed" : "Nothing was sent"
        return OperatorMessage(
            exitCode,
            at: host.text,
            isOfSlowHost ? "the host answers over SSH, but is slow: \(event)" : event,
            state: commandMayHaveStarted ? "The command may have run; its outcome is not known" : unchanged,
            next: next ?? (isOfSlowHost ? TimeoutFactor.advice : nil)
        )
    }

    package var description: String { message.description }
}

import ClusterModel
import FoundationEssentials
import RemoteShell
import RunEngine
import SSHTransport

/// One SSH connection per host and run, with results verified by the command frame.
struct SSHConnections: HostConnections {
    private let transport: SSHTransport
    private let passwords = PasswordFiles()
    /// Nil leaves each host its own.
    private let timeoutFactor: Int?
    private let scripts: SentScripts

    init(_ transport: SSHTransport, timeoutFactor: Int?, scripts: SentScripts) {
        self.scripts = scripts
        self.transport = transport
        self.timeoutFactor = timeoutFactor
    }

    var executor: (any TaskExecutor)? { transport.executor }

    func connection(to host: Host) async throws(TransportError) -> any HostConnection {
        var password: Secret?
        if case .sudoWithPassword(let file) = host.ssh.become {
            password = try await passwords.password(in: file, for: host.name)
        }
        let connection = FramedConnection(
            try await transport.connect(to: host),
            become: host.ssh.become,
            password: password,
            timeoutFactor: timeoutFactor ?? host.ssh.timeoutFactor,
            archive: scripts
        )
        if password != nil { try await passwords.check(with: connection) }
        return connection
    }

    /// Does nothing, because the transport drops lost connections automatically.
    func drop(_ host: HostName) async {}

    /// The keys a host offers; nothing is authenticated and nothing trusted.
    func scan(_ host: Host) async throws(TransportError) -> [OfferedHostKey] { try await transport.scan(host) }

    func close() async { await transport.shutdown() }
}

/// Reads each sudo password once, from a file that only its owner may read.
private actor PasswordFiles {
    private var known: [String: Secret] = [:]
    private var accepting: Set<HostName> = []
    private var refusals: [HostName: TransportError] = [:]

    func password(in file: String, for host: HostName) throws(TransportError) -> Secret {
        if let secret = known[file] { return secret }
        let secret = try PasswordFile.read(file, for: host)
        known[file] = secret
        return secret
    }

    /// A host that has refused is not asked again, because a few failures can lock the account.
    func check(with connection: FramedConnection) async throws(TransportError) {
        guard !accepting.contains(connection.host) else { return }
        if let refusal = refusals[connection.host] { throw refusal }
        do { try await connection.checkPassword() } catch {
            if error.kind == .becomeRefused { refusals[connection.host] = error }
            throw error
        }
        accepting.insert(connection.host)
    }
}

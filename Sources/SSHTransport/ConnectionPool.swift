import NIOCore
import RemoteShell

/// All connections of a transport: one per route, opened once, shared by whoever asks, replaced when lost.
///
/// Confined to one event loop.
final class ConnectionPool {
    /// A caller that waits for a connection.
    typealias Waiter = (Result<SSHSession, LinkFault>) -> Void

    private final class Entry {
        var attempt: ConnectionAttempt?
        var session: SSHSession?
        var waiters: [Int: Waiter] = [:]
        let credentials: [Credentials]
        let limit: Duration

        init(credentials: [Credentials], limit: Duration) {
            self.credentials = credentials
            self.limit = limit
        }
    }

    let loop: any EventLoop
    /// Handshakes under way over all hosts.
    let gate: HandshakeGate
    private let options: SSHOptions
    private let hostKeys: any HostKeyPolicy
    private let agents: AgentClients
    private let proxies: ProxyLinks
    /// Handshakes under way through ProxyCommands, which mostly lead through one machine.
    let proxyGate: HandshakeGate
    private let room = ReadRoom()
    private var entries: [Route: Entry] = [:]
    private var gates: [Route: HandshakeGate] = [:]
    /// Sessions with jump hosts that still carry tunnels but open no new ones.
    private var retired: [SSHSession] = []
    private var lastWaiter = 0

    init(on loop: any EventLoop, options: SSHOptions, hostKeys: any HostKeyPolicy) {
        self.loop = loop
        self.options = options
        self.hostKeys = hostKeys
        gate = HandshakeGate(limit: options.maximumHandshakes)
        agents = AgentClients(on: loop)
        proxies = ProxyLinks(on: loop)
        proxyGate = HandshakeGate(limit: options.perJumpHandshakes)
    }

    /// Handshakes under way behind one jump host.
    func gate(behind hop: Route) -> HandshakeGate {
        let gate = gates[hop] ?? HandshakeGate(limit: options.perJumpHandshakes)
        gates[hop] = gate
        return gate
    }

    func agentIdentities(at socket: String) -> EventLoopFuture<[AgentMessage.Identity]> {
        agents.client(at: socket).identities()
    }

    func settings(credentials: [Credentials], limit: Duration, scan: String?) -> SessionSettings {
        SessionSettings(
            options: options,
            hostKeys: hostKeys,
            credentials: credentials,
            agents: agents,
            proxies: proxies,
            scan: scan,
            timeLimit: limit,
            room: room
        )
    }

    /// The live session of a route, if there is one.
    func ready(_ route: Route) -> SSHSession? {
        guard let session = entries[route]?.session, session.isReady else { return nil }
        return session
    }

    /// Answers with a session for `route`, opening it, and the jump hosts before it, where needed.
    ///
    /// Returns a number for `forget`. The waiter may be called before this returns.
    @discardableResult
    func open(_ route: Route, credentials: [Credentials], limit: Duration, _ waiter: @escaping Waiter) -> Int {
        lastWaiter += 1
        let number = lastWaiter
        if let session = ready(route) {
            waiter(.success(session))
            return number
        }
        if let entry = entries[route] {
            entry.waiters[number] = waiter
            return number
        }
        let entry = Entry(credentials: credentials, limit: limit)
        entry.waiters[number] = waiter
        entries[route] = entry
        let attempt = ConnectionAttempt(route, credentials: credentials, limit: limit, pool: self) { [self] result in
            settle(entry, of: route, result)
        }
        entry.attempt = attempt
        attempt.start()
        return number
    }

    /// Removes a waiter; a connection without any waiter is abandoned.
    func forget(_ number: Int, of route: Route) {
        guard let entry = entries[route], entry.waiters.removeValue(forKey: number) != nil, entry.waiters.isEmpty else {
            return
        }
        entry.attempt?.cancel(LinkFault(.cancelled, "stopped while connecting"))
    }

    /// Takes what waits behind an unanswered opening to a new connection with the same jump host.
    ///
    /// libssh2 has one opening under way per session, and a host that does not answer holds it for up to a minute.
    func relieve(_ hop: Route, of session: SSHSession) {
        let tunnels = session.takeWaiting()
        if let entry = entries[hop], entry.session === session {
            entries[hop] = nil
            retired.removeAll { $0.hasEnded }
            retired.append(session)
        }
        guard !tunnels.isEmpty else { return }
        open(hop, credentials: session.settings.credentials, limit: session.settings.timeLimit) { result in
            for tunnel in tunnels {
                switch result {
                case .success(let fresh): fresh.adopt(tunnel)
                case .failure(let fault): tunnel.sessionEnded(fault)
                }
            }
        }
    }

    /// Ends every connection, and is done when no ProxyCommand process is left.
    ///
    /// Those behind a jump host come first: their good-bye travels through it.
    func closeAll() -> EventLoopFuture<Void> {
        let shut = LinkFault(.cancelled, "Rollbook is closing its SSH connections")
        for (route, entry) in entries.sorted(by: { $0.key.endpoints.count > $1.key.endpoints.count }) {
            entry.session?.hangUp()
            entry.attempt?.cancel(shut)
            entries[route] = nil
        }
        agents.close()
        for session in retired { session.hangUp() }
        retired = []
        return proxies.end()
    }

    private func settle(_ entry: Entry, of route: Route, _ result: Result<SSHSession, LinkFault>) {
        entry.attempt = nil
        switch result {
        case .success(let session):
            entry.session = session
            session.whenEnded = { [weak self, unowned session] _ in
                guard let self, entries[route]?.session === session else { return }
                entries[route] = nil
            }
        case .failure:
            if entries[route] === entry { entries[route] = nil }
        }
        let waiters = entry.waiters.sorted { $0.key < $1.key }
        entry.waiters = [:]
        for (_, waiter) in waiters { waiter(result) }
    }
}

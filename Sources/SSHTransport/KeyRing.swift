import ClusterModel
import NIOCore
import RemoteShell

/// What to log in to one machine with, in the order in which it is offered.
struct Credentials: Sendable {
    static let none = Credentials(keys: [], problems: [])

    let keys: [LoginKey]
    /// Why other keys are not among them; reported if none of these is accepted.
    let problems: [LinkFault]
}

/// The user's keys: files are read once, checked as OpenSSH checks them and kept for the run; the agent is asked each time.
actor KeyRing {
    typealias ListAgent = @Sendable (_ socket: String) -> EventLoopFuture<[AgentMessage.Identity]>

    private let options: SSHOptions
    private let listAgent: ListAgent
    /// Being an actor, it reads and decrypts a file once even when fifty hosts ask at the same time.
    private var cache: [SSHIdentity: LoginKey] = [:]

    init(options: SSHOptions, listAgent: @escaping ListAgent) {
        self.options = options
        self.listAgent = listAgent
    }

    /// The credentials for each machine on the way to `host`, which comes last unless only the way is wanted.
    func credentials(for host: Host, onlyWay: Bool = false) async throws(TransportError) -> [Credentials] {
        let ssh = host.ssh
        var places = ssh.jump.map { ($0.identities ?? ssh.identities, $0.identityAgent ?? ssh.identityAgent) }
        if !onlyWay { places.append((ssh.identities, ssh.identityAgent)) }
        var found: [Credentials] = []
        for (identities, agent) in places {
            do throws(LinkFault) { found.append(try await credentials(identities, agent: agent)) } catch {
                throw error.error(for: host.name)
            }
        }
        return onlyWay ? found + [.none] : found
    }

    /// Keys that cannot be used are an error only when none is left.
    private func credentials(_ identities: [SSHIdentity], agent: String?) async throws(LinkFault) -> Credentials {
        var keys: [LoginKey] = []
        var problems: [LinkFault] = []
        var held = AgentKeys()
        let certificates = UserCertificates(named: identities)
        for identity in identities {
            do throws(LinkFault) {
                switch identity {
                case .agent:
                    let rest = try await keysHeld(by: agent, &held).filter { key in
                        !keys.contains { $0.blob == key.blob }
                    }
                    // Those that files speak of come first, as with ssh: an agent may hold more than a server hears.
                    let own = Self.publicKeys(of: identities)
                    let ordered = rest.filter { own.contains($0.blob) } + rest.filter { !own.contains($0.blob) }
                    keys += ordered.flatMap { [$0] + certificates.made(for: $0) }
                case .file(let path, let passphraseFile):
                    let key = try await key(path, passphraseFile, identity, agent, &held)
                    guard key.blob == nil || !keys.contains(where: { $0.blob == key.blob }) else { continue }
                    keys += [key] + certificates.made(for: key, besides: path)
                case .certificate: break
                }
            } catch {
                problems.append(error)
            }
        }
        problems += certificates.problems
        guard keys.isEmpty else { return Credentials(keys: keys, problems: problems) }
        let problem = LinkFault(joining: problems) ?? Self.nothingNamed
        guard identities.allSatisfy({ $0 == .agent }), !identities.isEmpty else { throw problem }
        throw LinkFault(
            problem.kind,
            "there is no key file to log in with, and \(problem.event)",
            next: "name one in the inventory (ssh: identityFile), or eval $(ssh-agent); ssh-add FILE"
        )
    }

    private static func publicKeys(of identities: [SSHIdentity]) -> [UserKeyBlob?] {
        identities.compactMap { identity in
            guard case .file(let path, _) = identity else { return nil }
            return KeyFile.publicKey(of: path).map(UserKeyBlob.init)
        }
    }

    /// The key of a file, or the one that the agent holds in its place.
    private func key(
        _ path: String,
        _ passphraseFile: String?,
        _ identity: SSHIdentity,
        _ agent: String?,
        _ held: inout AgentKeys
    ) async throws(LinkFault) -> LoginKey {
        if let known = cache[identity] { return known }
        do {
            let key = try KeyFile.load(path, passphraseFile: passphraseFile)
            cache[identity] = key
            return key
        } catch {
            // An operator's agent often has what lies encrypted on the disk, or not at all.
            guard let wanted = KeyFile.publicKey(of: path),
                let key = try? await keysHeld(by: agent, &held).first(where: { $0.blob?.bytes == wanted })
            else { throw error }
            return key
        }
    }

    // MARK: Agent

    /// What one agent answered, so that it is asked once for each machine.
    private struct AgentKeys {
        var answer: Result<[LoginKey], LinkFault>?
    }

    private func keysHeld(by agent: String?, _ held: inout AgentKeys) async throws(LinkFault) -> [LoginKey] {
        if let answer = held.answer { return try answer.get() }
        do throws(LinkFault) {
            let keys = try await agentKeys(at: try socket(of: agent))
            held.answer = .success(keys)
            return keys
        } catch {
            var fault = error
            fault.isOfAgent = true
            held.answer = .failure(fault)
            throw fault
        }
    }

    /// Finds the socket as `IdentityAgent` names it.
    private func socket(of agent: String?) throws(LinkFault) -> String {
        switch agent {
        case nil, "SSH_AUTH_SOCK":
            if let path = options.agentSocketPath { return path }
            throw LinkFault(
                .authenticationFailed,
                "there is no SSH agent: SSH_AUTH_SOCK is not set",
                next: "eval $(ssh-agent); ssh-add"
            )
        case "none": throw LinkFault(.authenticationFailed, "no SSH agent is used: IdentityAgent is none")
        case let agent?:
            guard agent.hasPrefix("$") else { return agent }
            if let path = options.environment[String(agent.dropFirst())] { return path }
            throw LinkFault(.authenticationFailed, "there is no SSH agent: \(agent.dropFirst()) is not set")
        }
    }

    private func agentKeys(at socket: String) async throws(LinkFault) -> [LoginKey] {
        let identities: [AgentMessage.Identity]
        do {
            identities = try await listAgent(socket).get()
        } catch {
            throw error as? LinkFault ?? LinkFault(.authenticationFailed, "the SSH agent cannot be used: \(error)")
        }
        guard !identities.isEmpty else {
            throw LinkFault(.authenticationFailed, "the SSH agent holds no keys", next: "ssh-add")
        }
        return identities.map { identity in
            let key = UserKeyBlob(identity.publicKey)
            return LoginKey(key, place: "agent, \(identity.comment)", secret: .agent(socket: socket, key: key.bytes))
        }
    }

    private static let nothingNamed = LinkFault(
        .authenticationFailed,
        "no SSH key is named for this host",
        next: "name one under ssh.identities in the inventory"
    )
}

extension LinkFault {
    /// Several problems as one: all are reported, and the remedy for a key file has priority over the agent's.
    init?(joining problems: [LinkFault]) {
        guard let first = problems.first(where: { $0.kind == .localFile }) ?? problems.first else { return nil }
        let remedies = problems.filter { !$0.isOfAgent }.compactMap(\.next)
        self.init(
            first.kind,
            problems.map(\.event).joined(separator: "; "),
            next: remedies.first ?? (problems.count == 1 || first.next != nil ? first.next : nil)
        )
    }
}

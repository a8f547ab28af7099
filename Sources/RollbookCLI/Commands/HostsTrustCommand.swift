import ArgumentParser
import ClusterModel
import FoundationEssentials
import RemoteShell
import SSHTransport

/// `hosts trust`: accepts the keys that the operator names, if the hosts really offer them.
struct HostsTrustCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "trust",
        abstract: "Accept host keys explicitly.",
        discussion: """
            Takes the expected fingerprint of one host, or a list for many. Reads the keys of each host, and stores only \
            those that match.
            """
    )

    @Argument(help: "Which hosts (selector); with a list, all by default.") var host: String?
    @Option(help: "The expected fingerprint, SHA256:….") var fingerprint: String?
    @Option(help: "A file, or - for standard input: lines of ssh-keygen -lf, or 'HOST SHA256:…'.")
    var fingerprints: String?
    @Option(help: "A known_hosts file that you trust.") var knownHosts: String?
    @OptionGroup var cluster: ClusterOptions

    func validate() throws {
        guard [fingerprint, fingerprints, knownHosts].compactMap(\.self).count == 1 else {
            throw ValidationError("give one of --fingerprint, --fingerprints and --known-hosts")
        }
        guard fingerprint == nil || host != nil else { throw ValidationError("--fingerprint needs a host") }
    }

    func run() async throws {
        let context = try ClusterContext.load(cluster, try Surroundings.current())
        let hosts = try Selection.hosts(host ?? "all", in: context.cluster)
        guard let fingerprint else {
            return try await trust(hosts, by: try vouched(), context)
        }
        let wanted: HostKeyFingerprint
        do { wanted = try HostKeyFingerprint(parsing: fingerprint) } catch {
            throw OperatorMessage(
                .usage,
                at: "--fingerprint",
                "'\(error.text)' is not a valid fingerprint",
                next: error.next
            )
        }
        guard let host = hosts.first, hosts.count == 1 else {
            throw OperatorMessage(.usage, at: self.host, "one host is expected with --fingerprint")
        }
        let offered = try await context.connections.scan(host)
        await context.connections.close()
        guard let key = offered.first(where: { HostKeyFingerprint(ofKey: $0.key) == wanted }) else {
            throw OperatorMessage(
                .security,
                at: host.name.text,
                "it does not offer that key; it offers \(Self.list(offered))",
                state: "Nothing was trusted",
                next: "find out why before you trust anything"
            )
        }
        let text = "\(host.name): \(key.type) \(wanted)"
        switch try store(key, of: host, context) {
        case .added(_, let file): Terminal.answer("\(text) is trusted now (added to \(file))")
        case .alreadyTrusted: Terminal.answer("\(text) was trusted already")
        }
    }

    private func vouched() throws -> VouchedHostKeys {
        if let knownHosts {
            return .knownHosts(KnownHosts(files: [.init(path: knownHosts, bytes: try bytes(knownHosts))]))
        }
        guard let path = fingerprints, path != "-" else {
            var text = ""
            while let line = readLine(strippingNewline: false) { text += line }
            return try .fingerprints(text, file: "standard input")
        }
        return try .fingerprints(String(decoding: try bytes(path), as: UTF8.self), file: path)
    }

    private func bytes(_ path: String) throws -> [UInt8] {
        guard let data = FileManager.default.contents(atPath: path) else {
            throw OperatorMessage(.usage, at: path, "the file does not exist or cannot be read")
        }
        return Array(data)
    }

    /// Reads each host's keys, stores those that match, and reports the result for each host.
    private func trust(_ hosts: [Host], by vouched: VouchedHostKeys, _ context: ClusterContext) async throws {
        var table = Table(("HOST", .left), ("RESULT", .left), ("KEYS", .left))
        var entries: [JSONValue] = []
        var codes: [ExitCode] = []
        for host in hosts {
            let result = await trust(host, by: vouched, context)
            table.add(host.name.text, result.text, Self.list(result.keys))
            entries.append(
                .object([
                    "host": .string(host.name.text), "result": .string(result.word.rawValue),
                    "keys": .array(result.keys.map { .string("\($0.type) \($0.fingerprint)") }),
                ])
            )
            if let code = result.code { codes.append(code) }
        }
        await context.connections.close()
        if cluster.state.format == .json {
            try JSONAnswer.print(.object(["v": .integer(1), "hosts": .array(entries)]))
        } else {
            Terminal.answer(table.text)
        }
        if !codes.isEmpty { throw CommandEnding(code: ExitCode.mostSevere(codes)) }
    }

    private struct Result {
        enum Word: String { case trusted, trustedAlready, different, notListed, notStored, unreachable }

        let word: Word
        let text: String
        var keys: [OfferedHostKey] = []
        /// The exit code for a host that was not trusted.
        var code: ExitCode?
    }

    private func trust(_ host: Host, by vouched: VouchedHostKeys, _ context: ClusterContext) async -> Result {
        let offered: [OfferedHostKey]
        do { offered = try await context.connections.scan(host) } catch {
            return Result(word: .unreachable, text: "not reached: \(error.event)", code: error.exitCode)
        }
        switch vouched.verdict(on: offered, of: host) {
        case .differ: return Result(word: .different, text: "DIFFERENT, not trusted", keys: offered, code: .security)
        case .notListed:
            return Result(word: .notListed, text: "not in the list, not trusted", keys: offered, code: .partial)
        case .agree(let keys):
            do {
                let outcomes = try keys.map { try store($0, of: host, context) }
                let isOld = outcomes.allSatisfy { $0 == .alreadyTrusted }
                return isOld
                    ? Result(word: .trustedAlready, text: "trusted already", keys: keys)
                    : Result(word: .trusted, text: "trusted now", keys: keys)
            } catch {
                let message = error as? OperatorMessage
                return Result(
                    word: .notStored,
                    text: "NOT STORED: \(message?.event ?? "\(error)")",
                    keys: keys,
                    code: message?.code ?? .fault
                )
            }
        }
    }

    private func store(
        _ key: OfferedHostKey,
        of host: Host,
        _ context: ClusterContext
    ) throws -> KnownHostsAppender.Outcome {
        let blob: KnownHostsKey
        do { blob = try KnownHostsKey(blob: key.key) } catch {
            throw OperatorMessage(.security, at: host.name.text, error.text, state: "Nothing was trusted")
        }
        do {
            // OpenSSH drops the port where an alias names the host.
            return try KnownHostsAppender(paths: context.hostKeys.paths).trust(
                blob,
                forHost: host.ssh.hostKeyAlias ?? host.ssh.address,
                port: host.ssh.hostKeyAlias == nil ? host.ssh.port : 22
            )
        } catch {
            // The file knows the host by its address only.
            throw OperatorMessage(
                error.code,
                at: [host.name.text, error.place].compactMap(\.self).joined(separator: ": "),
                error.event,
                state: error.state,
                next: error.next
            )
        }
    }

    private static func list(_ keys: [OfferedHostKey]) -> String {
        keys.map { "\($0.type) \(HostKeyFingerprint(ofKey: $0.key))" }.joined(separator: ", ")
    }
}

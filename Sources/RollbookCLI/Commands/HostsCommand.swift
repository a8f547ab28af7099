import ArgumentParser
import ClusterModel
import RemoteShell
import RunEngine
import SSHTransport

struct HostsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "hosts",
        abstract: "Show and trust the host keys of hosts.",
        subcommands: [HostsScanCommand.self, HostsTrustCommand.self]
    )
}

/// `hosts scan`: the keys that hosts offer, and whether known_hosts has them; trusts nothing.
struct HostsScanCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "scan",
        abstract: "Show the host keys that hosts offer."
    )

    @OptionGroup var cluster: ClusterOptions
    @Option(help: "Which hosts (selector).") var on: String = "all"

    func run() async throws {
        let surroundings = try Surroundings.current()
        let context = try ClusterContext.load(cluster, surroundings)
        let hosts = try Selection.hosts(on, in: context.cluster)
        var table = Table(("HOST", .left), ("KEY TYPE", .left), ("FINGERPRINT", .left), ("KNOWN HOSTS SAYS", .left))
        var entries: [JSONValue] = []
        var codes: [ExitCode] = []
        var verdicts: [HostKeyVerdict] = []
        for host in hosts {
            do {
                let keys = try await context.connections.scan(host)
                let checked = keys.map { offered in
                    context.hostKeys.verdict(
                        forHost: host.ssh.hostKeyAlias ?? host.ssh.address,
                        port: host.ssh.hostKeyAlias == nil ? host.ssh.port : 22,
                        keyType: offered.type,
                        key: offered.key
                    )
                }
                verdicts += checked.filter { !Self.isFurtherType($0, among: checked) }
                for (offered, verdict) in zip(keys, checked) {
                    let print = HostKeyFingerprint(ofKey: offered.key).description
                    let word = Self.isFurtherType(verdict, among: checked) ? "not known" : Self.word(for: verdict)
                    table.add(host.name.text, offered.type, print, word)
                    entries.append(
                        .object([
                            "host": .string(host.name.text), "type": .string(offered.type),
                            "fingerprint": .string(print),
                            "verdict": .string(word),
                        ])
                    )
                }
            } catch {
                codes.append(error.exitCode)
                Terminal.error(error.message.description)
            }
        }
        await context.connections.close()
        if cluster.state.format == .json {
            try JSONAnswer.print(.object(["v": .integer(1), "keys": .array(entries)]))
        } else {
            Terminal.answer(table.text)
            if let advice = Self.advice(for: verdicts) { Terminal.answer("\n" + advice) }
        }
        if !codes.isEmpty {
            throw CommandEnding(
                code: entries.isEmpty ? ExitCode.mostSevere(codes) : ExitCode.mostSevere(codes + [.partial])
            )
        }
    }

    /// Whether the host is trusted by another key, and known_hosts has no key of this type for it.
    static func isFurtherType(_ verdict: HostKeyVerdict, among all: [HostKeyVerdict]) -> Bool {
        guard all.contains(.trusted), case .changed(let known, let offered) = verdict else { return false }
        let type = offered.prefix { $0 != " " }
        return !known.contains { $0.hasPrefix(type + " ") }
    }

    private static func word(for verdict: HostKeyVerdict) -> String {
        switch verdict {
        case .trusted: "trusted"
        case .unknown: "not known"
        case .changed: "CHANGED"
        case .revoked: "REVOKED"
        }
    }

    /// What to do about keys that are not all trusted.
    private static func advice(for verdicts: [HostKeyVerdict]) -> String? {
        for verdict in verdicts {
            switch verdict {
            case .trusted, .unknown: continue
            case .changed, .revoked:
                return "A host's key differs from the known one: find out why before you continue."
            }
        }
        guard verdicts.contains(where: { $0 != .trusted }) else { return nil }
        return """
            Compare a fingerprint with one you got another way, then: rollbook hosts trust HOST --fingerprint SHA256:…
            With a list of them: rollbook hosts trust --fingerprints FILE
            """
    }
}

/// Hosts by a selector given on the command line.
enum Selection {
    static func hosts(_ text: String, in cluster: Cluster) throws -> [Host] {
        do { return try HostSelector(text).hosts(in: cluster) } catch {
            throw OperatorMessage(.usage, at: text, "\(error)")
        }
    }
}

import ClusterModel
import RunEngine

/// How a host resolves the names that it needs, and which nameservers it asks.
struct NameResolution: Fact {
    static let name = "host.resolution"

    /// Folder of kubeconfigs, which may name the API by name.
    let kubernetes: String

    init(paths: ClusterPaths) { kubernetes = paths.kubernetes }

    struct Lookup: Codable, Sendable, Hashable {
        let name: String
        /// The addresses from the resolver, in its order, each once; empty if it gave none.
        let addresses: [String]
        /// The lookup timed out.
        let timedOut: Bool
    }

    /// A kubeconfig that names its server by name.
    struct Server: Codable, Sendable, Hashable {
        let kubeconfig: String
        let name: String
    }

    /// A resolv.conf.
    struct Resolver: Codable, Sendable, Hashable {
        let path: String
        let nameservers: [String]
        let search: [String]
    }

    struct Value: Codable, Sendable, Hashable {
        let hostname: String
        /// Of the host itself, without loopback.
        let addresses: [String]
        let lookups: [Lookup]
        let servers: [Server]
        /// The host's own.
        let resolver: Resolver
        /// The one that the kubelet gives to pods.
        let podResolver: Resolver

        func lookup(_ name: String) -> Lookup {
            lookups.first { $0.name == name } ?? Lookup(name: name, addresses: [], timedOut: false)
        }
    }

    /// All names are looked up at once, for 5 s at most; each answer is printed in one piece.
    ///
    /// The kubelet's own choice of a resolv.conf is in its configuration; kubeadm sets systemd-resolved's where that runs.
    var command: RemoteCommand {
        RemoteCommand(Script.nameResolution, [kubernetes], as: .root).using(.kubelet)
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        let hostname = try output.line("hostname")
        guard !hostname.isEmpty else { throw IncompleteAnswer(section: "hostname") }
        let lookups = try output.rows("lookups").filter { $0.count >= 2 }.map { row in
            var seen: Set<String> = []
            return Lookup(
                name: row[0],
                addresses: row.dropFirst(2).filter { seen.insert($0).inserted },
                timedOut: row[1] == Self.timeoutCode
            )
        }
        return Value(
            hostname: hostname,
            addresses: try output.lines("addresses"),
            lookups: lookups.sorted { $0.name < $1.name },
            servers: try output.rows("servers").filter { $0.count == 2 }.map { Server(kubeconfig: $0[0], name: $0[1]) },
            resolver: Self.resolver(try output.lines("resolver")),
            podResolver: Self.resolver(try output.lines("pods"))
        )
    }

    /// Source: timeout(1).
    private static let timeoutCode = "124"

    /// A path, and what resolv.conf(5) makes of the file: of several search lists the last one counts.
    private static func resolver(_ lines: [String]) -> Resolver {
        var nameservers: [String] = []
        var search: [String] = []
        for line in lines.dropFirst() {
            let words = line.split(whereSeparator: \.isWhitespace).map(String.init)
            switch words.first {
            case "nameserver" where words.count > 1: nameservers.append(words[1])
            case "search", "domain": search = Array(words.dropFirst())
            default: break
            }
        }
        return Resolver(path: lines.first ?? "", nameservers: nameservers, search: search)
    }

    /// Plans are not bound to this fact: no change is based on it, and the answers may vary.
    func bound(_ value: Value) throws -> JSONValue? { nil }
}

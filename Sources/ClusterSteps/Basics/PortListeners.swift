import ClusterModel
import RunEngine

/// Who listens on which TCP port of a host.
struct PortListeners: Fact {
    static let name = "host.listeners"

    init() {}

    struct Program: Codable, Sendable, Hashable {
        /// As the kernel has it: 15 bytes at most.
        let name: String
        let pid: Int

        /// Whether the process has one of these names, optionally with a suffix (`etcd-3.5`).
        ///
        /// The kernel keeps 15 bytes of a name, so `kube-controller` is all that is left of kube-controller-manager.
        func isOne(of programs: [String]) -> Bool {
            programs.contains { name == String($0.prefix(15)) || name.hasPrefix($0 + "-") }
        }
    }

    struct Listener: Codable, Sendable, Hashable {
        /// `*` for all addresses of both families.
        let address: String
        let port: Int
        /// Several when they share the socket; none when the kernel itself listens.
        let programs: [Program]

        /// Whether this listener receives connections to an address of the host; a host name matches any address.
        func answers(on wanted: String) -> Bool {
            guard let wanted = IPAddress(wanted) else { return true }
            switch address {
            case "*", "::": return true
            case "0.0.0.0": return wanted.family == .v4
            default: return IPAddress(String(address.prefix { $0 != "%" })) == wanted
            }
        }
    }

    struct Value: Codable, Sendable, Hashable {
        let listeners: [Listener]
        /// Why the listeners are not known.
        let problem: String?
    }

    var command: RemoteCommand {
        RemoteCommand(
            Script.portListeners
        )
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        let lines = try output.lines("listening")
        return Value(
            listeners: lines.compactMap(Self.listener),
            problem: lines.first { $0.hasPrefix("problem ") }.map { String($0.dropFirst(8)) }
        )
    }

    /// One line of ss.
    ///
    /// `LISTEN 0 4096 127.0.0.1%lo:53 0.0.0.0:* users:(("name",pid=1,fd=3),("name",pid=2,fd=3))`
    private static func listener(_ line: String) -> Listener? {
        let words = line.split(separator: " ", maxSplits: 5, omittingEmptySubsequences: true)
        guard words.count >= 5, words[0] == "LISTEN", let colon = words[3].lastIndex(of: ":") else { return nil }
        guard let port = Int(words[3][words[3].index(after: colon)...]) else { return nil }
        return Listener(
            address: words[3][..<colon].filter { $0 != "[" && $0 != "]" },
            port: port,
            programs: words.count == 6 ? programs(words[5]) : []
        )
    }

    private static func programs(_ text: Substring) -> [Program] {
        text.split(separator: "(\"").dropFirst().compactMap { part in
            let pieces = part.split(separator: "\",pid=", maxSplits: 1)
            guard pieces.count == 2, let pid = Int(pieces[1].prefix { $0.isNumber }) else { return nil }
            return Program(name: String(pieces[0]), pid: pid)
        }
    }

    /// No change depends on this fact.
    func bound(_ value: Value) throws -> JSONValue? { nil }
}

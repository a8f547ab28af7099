/// Which servers are behind which port of HAProxy.
///
/// Source: HAProxy's configuration manual, sections 4 and 5.
package struct HAProxyBackends: Codable, Sendable, Hashable {
    package struct Server: Codable, Sendable, Hashable {
        package var name: String
        /// Without its port.
        package var address: String
        package var port: Int?
        package var isChecked: Bool
        package var isDisabled: Bool
        /// How long its check takes to find it dead; nil without a check.
        package var seconds: Int?
        /// The addresses that the server's name resolves to on the load balancer; nil if unknown.
        package var resolved: [String]?
    }

    /// A `bind` line's address and port.
    package struct Bind: Codable, Sendable, Hashable {
        package var address: String
        package var port: Int
        /// Nil unless it binds a range of ports.
        package var lastPort: Int?
        package var isTransparent: Bool

        /// Nil without a port, as for a socket's path.
        init?(_ text: String, isTransparent: Bool = false) {
            guard case (let address, let port?) = HAProxyBackends.endpoint(text) else { return nil }
            self.address = address
            self.port = port
            self.isTransparent = isTransparent
            lastPort = text.firstMatch(of: /:[0-9]+-([0-9]+)$/).flatMap { Int($0.1) }
        }
    }

    package struct Section: Codable, Sendable, Hashable {
        package var kind: String
        package var name: String
        package var binds: [Bind] = []
        package var backends: [String] = []
        package var servers: [Server] = []
        /// Servers that only the running program knows.
        package var hasTemplate = false
        /// A `bind` whose port is a variable of the environment; nil for none.
        package var hasVariablePort: Bool?
        /// In seconds by their names, those of `defaults` included; nil for none.
        package var timeouts: [String: Int]?
    }

    package var sections: [Section] = []

    /// `peers`, `ring` and `log-forward` have `bind` and `server` lines too, which are not those of the section before.
    static let sectionKinds: Set = [
        "backend", "cache", "crt-store", "defaults", "fcgi-app", "frontend", "global", "http-errors", "listen",
        "log-forward", "mailers", "peers", "program", "resolvers", "ring", "traces", "userlist",
    ]

    /// Reads the lines that head sections, and those about binds, servers and backends; others may be missing.
    package init(_ lines: [String]) {
        // The options of `default-server`.
        var common: [String] = []
        var own: [String] = []
        for line in lines {
            let words = String(line.prefix { $0 != "#" }.filter { $0 != "\"" && $0 != "'" }).words
            guard let key = words.first else { continue }
            let last = sections.count - 1
            switch key {
            case _ where Self.sectionKinds.contains(key):
                let named = words.dropLast().last == "from" ? words.last : nil
                let defaults = sections.last { $0.kind == "defaults" && (named == nil || $0.name == named) }
                let timeouts = key == "defaults" && named == nil ? nil : defaults?.timeouts
                sections.append(Section(kind: key, name: words.count > 1 ? words[1] : "", timeouts: timeouts))
                own = []
                if key == "defaults" { common = [] }
            case _ where last < 0: continue
            case "default-server":
                if sections[last].kind == "defaults" { common += words } else { own += words }
            case "timeout" where words.count > 2 && ["client", "server", "tunnel"].contains(words[1]):
                let seconds = Self.milliseconds(words[2]) / 1000
                sections[last].timeouts = (sections[last].timeouts ?? [:]).merging([words[1]: seconds]) { $1 }
            case "bind" where words.count > 1:
                if words[1].contains("$"), Bind(words[1]) == nil { sections[last].hasVariablePort = true }
                let isTransparent = words.contains("transparent")
                sections[last].binds += words[1].split(separator: ",").compactMap {
                    Bind(String($0), isTransparent: isTransparent)
                }
            case "server" where words.count > 2:
                let (address, port) = Self.endpoint(words[2])
                let options = common + own + words.dropFirst(3)
                let isChecked = Self.check(options) ?? false
                sections[last].servers.append(
                    Server(
                        name: words[1],
                        address: address,
                        port: port,
                        isChecked: isChecked,
                        isDisabled: words.dropFirst(3).contains("disabled"),
                        seconds: isChecked ? Self.detection(options) : nil
                    )
                )
            case "server-template": sections[last].hasTemplate = true
            case "default_backend" where words.count > 1, "use_backend" where words.count > 1:
                sections[last].backends.append(words[1])
            default: continue
            }
        }
    }

    /// A time as HAProxy writes it: milliseconds, unless it has a unit.
    static func milliseconds(_ text: String) -> Int {
        let units: [Substring: Int] = ["us": 0, "s": 1000, "m": 60_000, "h": 3_600_000, "d": 86_400_000]
        return Int(UInt32(text.prefix(while: \.isNumber)) ?? 0) * (units[text.drop(while: \.isNumber)] ?? 1)
    }

    /// What a line says about checks, or nil; the last word counts.
    private static func check(_ words: some BidirectionalCollection<String>) -> Bool? {
        words.last { $0 == "check" || $0 == "no-check" }.map { $0 == "check" }
    }

    /// `*:6443`, `:6443`, `[::]:6443`, `:::6443`, `ipv4@10.1.1.5:6443`; no port for a socket's path.
    static func endpoint(_ text: String) -> (address: String, port: Int?) {
        let plain = text.split(separator: "@", maxSplits: 1).last.map(String.init) ?? text
        guard let colon = plain.lastIndex(of: ":") else { return (plain, nil) }
        let address = plain[..<colon].filter { $0 != "[" && $0 != "]" }
        return (address.isEmpty ? "*" : address, Int(plain[plain.index(after: colon)...].prefix { $0.isNumber }))
    }
}

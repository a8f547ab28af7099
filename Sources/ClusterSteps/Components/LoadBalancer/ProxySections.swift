/// The listeners and pools of HAProxy or nginx in one form, each with its place in the files.
///
/// Sources: HAProxy's configuration manual, section 4; nginx's ngx_stream_core_module and ngx_stream_upstream_module.
struct ProxySections {
    typealias Section = HAProxyBackends.Section
    typealias Server = HAProxyBackends.Server

    let spans: [BalancerFiles.Span]
    /// In the order of `spans`.
    let sections: [Section]

    /// `addresses` has what the names of servers resolve to.
    init(_ files: BalancerFiles, isNginx: Bool, addresses: [String: [String]] = [:]) {
        let sections: [Section]
        if isNginx {
            spans = files.blocks("server") + files.blocks("upstream")
            sections = spans.map { Self.nginx(files.expanded($0), head: $0.words) }
        } else {
            spans = files.sections.filter { ["frontend", "backend", "listen"].contains($0.words[0]) }
            sections = spans.map { HAProxyBackends(files[$0]).sections.first ?? Section(kind: $0.words[0], name: "") }
        }
        self.sections = Self.resolving(sections, by: addresses)
    }

    static func resolving(_ sections: [Section], by addresses: [String: [String]]) -> [Section] {
        sections.map { section in
            var section = section
            for index in section.servers.indices {
                section.servers[index].resolved = addresses[section.servers[index].address]
            }
            return section
        }
    }

    /// The server of a line that says nothing else, so that the line can be copied or removed.
    static func server(in line: String, isNginx: Bool) -> Server? {
        guard isNginx else { return HAProxyBackends(["backend", line]).sections.first?.servers.first }
        let code = line.prefix { $0 != "#" }
        let parsed = statements([line])
        guard parsed.count == 1, code.contains(";"), !code.contains("{"), !code.contains("}") else { return nil }
        return parsed[0][0] == "server" && parsed[0].count > 1 ? nginxServer(parsed[0][1]) : nil
    }

    /// An `upstream` is a backend.
    ///
    /// A `server` is a frontend, or a `listen` where it passes connections to one address.
    private static func nginx(_ lines: [String], head: [String]) -> Section {
        let parsed = statements(lines)
        func values(_ keyword: String) -> [String] { parsed.filter { $0[0] == keyword && $0.count > 1 }.map { $0[1] } }
        if head.first == "upstream" {
            let name = head.dropFirst().first ?? ""
            let servers = parsed.filter { $0[0] == "server" && $0.count > 1 }.map { words in
                var server = nginxServer(words[1])
                server.isDisabled = words.contains("down")
                return server
            }
            return Section(kind: "backend", name: name, servers: servers)
        }
        let binds = values("listen").compactMap { HAProxyBackends.Bind($0.contains(":") ? $0 : ":" + $0) }
        let direct = values("proxy_pass").filter { $0.contains(":") && !$0.contains("$") }
        return Section(
            kind: direct.isEmpty ? "frontend" : "listen",
            name: values("listen").first ?? "",
            binds: binds,
            backends: values("proxy_pass").filter { !direct.contains($0) },
            servers: direct.map(nginxServer)
        )
    }

    private static func nginxServer(_ text: String) -> Server {
        let (address, port) = HAProxyBackends.endpoint(text)
        return Server(name: address, address: address, port: port, isChecked: false, isDisabled: false)
    }

    /// The words of each of nginx's statements, however they are spread over lines; none is empty.
    private static func statements(_ lines: [String]) -> [[String]] {
        let code = lines.map { $0.prefix { $0 != "#" } }.joined(separator: " ").filter { $0 != "\"" && $0 != "'" }
        return code.split { ";{}".contains($0) }.map { String($0).words }.filter { !$0.isEmpty }
    }
}

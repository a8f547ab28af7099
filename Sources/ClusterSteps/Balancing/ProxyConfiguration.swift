import ClusterModel
import RunEngine

/// The API's part of HAProxy's or nginx's configuration: what listens on its port, and the servers behind that.
struct ProxyConfiguration {
    private(set) var files: BalancerFiles
    let isNginx: Bool
    let cluster: Cluster

    /// A dead API server is out after 3 s; until then a refused or silent connection goes to the next one.
    ///
    /// With `--anonymous-auth=false`, /readyz answers 401. Source of the options: OpenShift's machine-config-operator 6400.
    private static let haproxy = """
        frontend kubernetes-api
            bind {{bind}}
            mode tcp
            option tcplog
            timeout client 4h
            default_backend {{backend}}

        backend {{backend}}
            mode tcp
            balance roundrobin
            option httpchk GET /readyz
            http-check expect rstatus ^(200|401)$
            option redispatch 1
            retries 3
            timeout connect 1s
            timeout check 3s
            timeout server 4h
            default-server check check-ssl verify none inter 1s fall 3 rise 2 on-marked-down shutdown-sessions
            server {{master}} {{server}}
        """

    private static let nginx = """
        upstream {{backend}} {
            server {{server}} max_fails=1 fail_timeout=5s;
        }
        server {
            listen {{bind}};
            proxy_pass {{backend}};
            proxy_connect_timeout 1s;
            proxy_timeout 4h;
        }
        """

    private var port: Int { cluster.loadBalancerPort }
    private var candidates: [BalancerFiles.Span] { isNginx ? files.blocks("server") : files.sections }

    var frontends: [BalancerFiles.Span] { candidates.filter { ports(of: $0).contains(port) } }

    private var backends: [BalancerFiles.Span] {
        let names = frontends.flatMap(targets)
        return (isNginx ? files.blocks("upstream") : files.sections.filter { $0.words[0] == "backend" }).filter {
            names.contains($0.words.dropFirst().first ?? "")
        }
    }

    /// Where the servers are listed.
    private var pool: BalancerFiles.Span? { backends.first ?? frontends.first { $0.words[0] == "listen" } }

    private func values(_ keywords: String..., in span: BalancerFiles.Span) -> [String] {
        files[span].map(BalancerFiles.code).filter { $0.count > 1 && keywords.contains($0[0]) }.map {
            $0[1].filter { $0 != ";" }
        }
    }

    private func targets(of span: BalancerFiles.Span) -> [String] {
        values("default_backend", "use_backend", "proxy_pass", in: span)
    }

    private func ports(of span: BalancerFiles.Span) -> [Int] {
        values(isNginx ? "listen" : "bind", in: span).flatMap { $0.split(separator: ",") }.compactMap {
            $0.split(separator: ":").last.flatMap { Int($0) }
        }
    }

    /// The name and `ADDRESS:PORT` of a `server` line.
    private func server(_ line: String) -> (name: String, address: String)? {
        let words = BalancerFiles.code(line.replacing(";", with: ""))
        return words.first == "server" && words.count > (isNginx ? 1 : 2) ? (words[1], words[isNginx ? 1 : 2]) : nil
    }

    private func isServer(_ line: String, of master: Host) -> Bool {
        guard let address = server(line)?.address, let colon = address.lastIndex(of: ":") else { return false }
        let host = address[..<colon].filter { $0 != "[" && $0 != "]" }
        return address[colon...] == ":\(cluster.apiPort)"
            && (master.hasAddress(host) || master.isCalled(host) || master.isCalled(String(host.prefix { $0 != "." })))
    }

    /// Replaces the API's part with a managed block; backend and servers keep their names, which drains and dashboards go by.
    mutating func write(_ template: String?, masters: [Host]) throws {
        let used = frontends.flatMap(targets)
        let isShared =
            Set(used).count > 1
            || candidates.contains {
                ports(of: $0).contains { $0 != port }
                    && (ports(of: $0).contains(port) || targets(of: $0).contains(where: used.contains))
            }
        guard !isShared else {
            throw OperatorMessage.refusal(
                "the API's frontend or backend also serves other traffic",
                next: "give port \(port) sections of its own"
            )
        }
        let known = pool.map { files[$0] } ?? []
        let bind = frontends.flatMap { values(isNginx ? "listen" : "bind", in: $0) }
        let everywhere = cluster.vip?.contains(":") == true ? "[::]:\(port)" : "*:\(port)"
        var block = try BalancerFiles.render(
            template ?? (isNginx ? Self.nginx : Self.haproxy),
            [
                "backend": pool?.words.dropFirst().first ?? "kubernetes-api-servers",
                "bind": bind.count == 1 ? bind[0] : everywhere, "port": "\(port)", "vip": cluster.vip ?? "",
            ],
            servers: masters.map { master in
                (
                    known.first { isServer($0, of: master) }.flatMap(server)?.name ?? master.name.text,
                    master.clusterAddress.withPort(cluster.apiPort)
                )
            }
        )
        let main = isNginx ? cluster.paths.nginx : cluster.paths.haproxy
        var outside = files
        if let managed = files.managed { outside[managed] = [] }
        if !isNginx,
            !(outside.lines + block).map(BalancerFiles.code).contains(where: {
                $0.starts(with: ["stats", "socket"]) && $0.contains("admin")
            })
        {
            block = ["global", "    stats socket /run/haproxy-admin.sock mode 600 level admin", ""] + block
        }
        if isNginx, files.blocks("stream").isEmpty { files[files.end(of: main)] = ["stream {", "}"] }
        let inside = files.blocks("stream").first.map {
            BalancerFiles.Span(path: $0.path, range: $0.range.upperBound - 1..<$0.range.upperBound - 1, words: [])
        }
        files.manage(block, replacing: frontends.isEmpty ? [inside ?? files.end(of: main)] : frontends + backends)
    }

    /// Adds a line like the last one for each master that has none, and with `pruning` removes the servers that are not among `masters`.
    mutating func list(_ masters: [Host], removing gone: [Host], pruning: Bool) {
        guard let pool, let last = files[pool].lastIndex(where: { server($0) != nil }),
            let model = server(files[pool][last])
        else { return }
        let (lines, wasIntact) = (files[pool], !files.isChangedByHand)
        let options =
            String(lines[last].prefix { $0 != "#" }).split(separator: model.address, omittingEmptySubsequences: false)
            .last ?? ""
        let added = masters.filter { master in !lines.contains { isServer($0, of: master) } }.map { master in
            "\(lines[last].prefix(while: \.isWhitespace))server \(isNginx ? "" : "\(master.name) ")\(master.clusterAddress.withPort(cluster.apiPort))"
                + options.replacing(/\s(disabled|down|backup|id \d+)\b/, with: "")
        }
        let kept = lines[...last].filter { line in
            (!pruning && !gone.contains { isServer(line, of: $0) }) || server(line) == nil
                || masters.contains { isServer(line, of: $0) }
        }
        files[pool] = kept + added + lines[(last + 1)...]
        if wasIntact, let managed = files.managed { files.manage(files[managed].dropFirst().dropLast(), replacing: []) }
    }

    /// What the program's own check would let pass, and clients would suffer from.
    func faults(masters: [Host]) -> [String] {
        guard let pool else { return ["nothing passes port \(port) on to a list of servers"] }
        let servers = isNginx ? [] : HAProxyBackends(files.lines).behind(port).flatMap(\.servers)
        return masters.filter { master in !files[pool].contains { isServer($0, of: master) } }.map {
            "\($0.clusterAddress.withPort(cluster.apiPort)) (\($0.name)) is not among the servers"
        }
            + servers.filter { !$0.isChecked }.map { "\($0.name) has no health check" }
            + servers.filter(\.isDisabled).map { "\($0.name) is disabled" }
    }
}

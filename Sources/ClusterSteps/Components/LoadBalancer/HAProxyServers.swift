import ClusterModel
import RunEngine

/// The servers of a load balancer's running HAProxy, and whether they get new connections.
///
/// From `show servers state` and `show stat`: the first has what an operator set (a server in drain that its check takes for dead
/// is `DOWN` in the second), the second has what the check says. Sources: HAProxy's management guide, section 9.3, and
/// `include/haproxy/server-t.h` for the numbers; recordings of HAProxy 2.6.
struct HAProxyServers: Fact {
    static let name = "loadbalancer.backends"

    private let configuration: String

    init(_ paths: ClusterPaths) { configuration = paths.haproxy }

    /// What a load balancer sends to a host: requests to its API server, or anything else.
    enum Traffic { case api, ingress }

    struct Server: Codable, Sendable, Hashable {
        let backend: String
        let name: String
        let address: String
        let port: Int
        /// 0 stopped, 1 starting (slowstart), 2 running, 3 stopping.
        let operation: Int
        /// The admin state bits: 1, 2, 4, 32, 64 for maintenance, 8, 16 for drain; 0 if none is set.
        let admin: Int
        /// As `show stat` has it: `UP`, `UP 1/2`, `DRAIN`, `MAINT`, `no check`, ….
        let status: String
        /// The last result of the health check; empty without a check.
        let check: String
        let sessions: Int
        /// The run that took it out of service, if one did, even if HAProxy forgot in a reload.
        let heldBy: String?

        var path: String { "\(backend)/\(name)" }
        var isAway: Bool { admin != 0 }
        var isDrained: Bool { admin & 24 != 0 }
        /// It gets new connections, and answers them.
        var isServing: Bool { !isAway && (status == "UP" || status == "no check") }
        /// Its check passes and it gets its whole share of connections.
        var isInFullService: Bool { isServing && operation == 2 }
        /// Its last checks contradict its state, as in `UP 1/2` and `DOWN 1/2`; the next checks decide.
        var isBetweenStates: Bool {
            !isAway && status.contains("/") && ["UP ", "DOWN "].contains(where: status.hasPrefix)
        }
        /// `UP`, or `DOWN, L4CON Connection refused`.
        var displayName: String {
            check.isEmpty || ["UP", "DRAIN"].contains(status) ? status : "\(status), \(check)"
        }
    }

    struct Value: Codable, Sendable, Hashable, TroubleReporting {
        /// Why HAProxy cannot be asked, and how to fix that; nil if it answered.
        let problem: String?
        let remedy: String?
        let client: String
        let servers: [Server]
        /// Processes from before a reload that still serve connections, and that the socket cannot reach.
        let olderWorkers: Int
        /// Nil where HAProxy is the host's own, and not in a container.
        var isContained: Bool?

        var trouble: Trouble? { servers.contains(where: \.isBetweenStates) ? .passing : nil }

        /// Whether the proxy cannot be drained, whatever an operator does on the host now.
        var isBeyondReach: Bool {
            ["nginx", "container"].contains { HAProxyServers.problems[$0]?.problem == problem && problem != nil }
        }

        /// The servers that are a host of the cluster, for one kind of traffic.
        func servers(_ traffic: Traffic = .api, of host: Host, _ cluster: Cluster) -> [Server] {
            servers.filter { server in
                traffic == (server.port == cluster.apiPort ? .api : .ingress)
                    && [host.clusterAddress, host.ssh.address].contains { IPAddress.areSame($0, server.address) }
            }
        }
    }

    var command: RemoteCommand { RemoteCommand(Script.haproxyServers, [configuration]) }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        let client = try output.line("client")
        let holders = try output.rows("held").reduce(into: [:]) { $0[$1.first ?? ""] = $1.last }
        func failed(_ problem: String, _ remedy: String) -> Value {
            Value(problem: problem, remedy: remedy, client: client, servers: [], olderWorkers: 0)
        }
        let word = try output.line("problem")
        if let known = Self.problems[word] { return failed(known.problem, known.remedy(configuration)) }
        guard word.isEmpty else {
            throw OperatorMessage(.fault, "'\(word)' is not a known problem of HAProxy's socket")
        }
        let states = try output.rows("state")
        guard let header = states.firstIndex(where: { $0.prefix(2) == ["#", "be_id"] }) else {
            let reply = try output.lines("state").joined(separator: " ")
            return failed(
                "HAProxy's socket answers \(reply.isEmpty ? "nothing" : "'\(reply.prefix(120))'")",
                "look with: echo 'show servers state' | socat - UNIX-CONNECT:SOCKET"
            )
        }
        let columns = Array(states[header].dropFirst())
        let counters = HAProxyStatistics(try output.lines("stat"))
        let servers = try states[(header + 1)...].map { row throws in
            guard let server = Self.server(columns, row, counters, holders) else {
                throw OperatorMessage(
                    .fault,
                    "HAProxy's line about a server is not understood: \(row.joined(separator: " "))"
                )
            }
            return server
        }
        let workers = Int(try output.line("workers")) ?? 0
        return Value(
            problem: nil,
            remedy: nil,
            client: client,
            servers: servers,
            olderWorkers: max(0, workers - 1),
            // Recordings from earlier releases have no such section.
            isContained: (try? output.lines("root"))?.isEmpty == false ? true : nil
        )
    }

    private static func server(
        _ columns: [String],
        _ row: [String],
        _ counters: HAProxyStatistics,
        _ holders: [String: String?]
    ) -> Server? {
        let values = Dictionary(zip(columns, row)) { first, _ in first }
        guard let backend = values["be_name"], let name = values["srv_name"], let address = values["srv_addr"],
            // Names become part of commands: HAProxy itself allows nothing else in them.
            (backend + name).allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "._-:".contains($0)) }),
            let operation = values["srv_op_state"].flatMap({ Int($0) }),
            let admin = values["srv_admin_state"].flatMap({ Int($0) }),
            let port = values["srv_port"].flatMap({ Int($0) })
        else { return nil }
        let counted = counters.rows["\(backend)/\(name)"] ?? [:]
        let words = [counted["check_status"] ?? "", counted["check_desc"] ?? "", counted["last_chk"] ?? ""]
        return Server(
            backend: backend,
            name: name,
            address: address,
            port: port,
            operation: operation,
            admin: admin,
            status: counted["status"] ?? "unknown",
            check: words.map { $0.drop { "* ".contains($0) } }.filter { !$0.isEmpty }.joined(separator: " "),
            sessions: counted["scur"].flatMap { Int($0) } ?? 0,
            heldBy: holders["\(backend),\(name)"] ?? nil
        )
    }

    private static let problems: [String: (problem: String, remedy: @Sendable (String) -> String)] = [
        "absent": ("it has no HAProxy", { _ in "take this API server out of its configuration, then leave it out" }),
        "nginx": (
            "nginx balances there, and cannot drain at run time",
            { _ in "write 'down' behind this server in its configuration, nginx -s reload, then leave it out" }
        ),
        "container": (
            "HAProxy runs in a container there, out of reach",
            { _ in "put this server into drain by hand, then leave it out" }
        ),
        "stopped": ("HAProxy does not run", { _ in "systemctl start haproxy" }),
        "socket": (
            "HAProxy has no stats socket",
            {
                "add to global of \($0): stats socket /run/haproxy/admin.sock mode 600 level admin; then systemctl reload haproxy"
            }
        ),
        "level": (
            "no stats socket of HAProxy is a file with level admin",
            {
                "in global of \($0): stats socket /run/haproxy/admin.sock mode 600 level admin; then systemctl reload haproxy"
            }
        ),
        "gone": ("HAProxy's stats socket does not exist", { _ in "systemctl reload haproxy" }),
        "client": (
            "no program there can talk to HAProxy's socket",
            { _ in "install socat (or perl, python3, an nc that knows -U)" }
        ),
    ]

    /// Plans are not bound to this fact: which servers are in service may change from one moment to the next.
    func bound(_ value: Value) throws -> JSONValue? { nil }
}

/// `show stat`: a row of counters for every frontend, server and backend, by `BACKEND/SERVER`.
struct HAProxyStatistics {
    private(set) var rows: [String: [String: String]] = [:]

    init(_ lines: [String]) {
        guard let header = lines.firstIndex(where: { $0.hasPrefix("# pxname,") }) else { return }
        let columns = Self.fields(String(lines[header].dropFirst(2)))
        for line in lines[(header + 1)...] {
            let fields = Self.fields(line)
            guard fields.count > 2 else { continue }
            rows["\(fields[0])/\(fields[1])"] = Dictionary(zip(columns, fields)) { first, _ in first }
        }
    }

    /// Splits at commas outside of quotes; a quote within is doubled.
    static func fields(_ line: String) -> [String] {
        var fields = [""]
        var isQuoted = false
        for character in line {
            switch character {
            case "\"":
                isQuoted.toggle()
            case "," where !isQuoted: fields.append("")
            default: fields[fields.count - 1].append(character)
            }
        }
        return fields
    }
}

import ClusterModel
import RunEngine

/// `preflight.ports`: the ports of a host's role are free, or held by the program they are for.
///
/// Free is what a host needs before it joins, held is how it is afterwards; whether a program that should run does is for
/// others to say. Any address counts: who listens on the loopback keeps a program from listening everywhere. Sources:
/// kubernetes.io "Ports and Protocols"; kubeadm's `Port-*` checks.
struct CheckPorts: PreflightCheck {
    static let name = "ports"
    static let title = "Ports"
    static let summary = "The ports of its role are free, or held by the right program"

    func concerns(_ host: Host, in cluster: Cluster) -> Bool { true }

    func facts(on target: StepTarget) -> [FactRequest] { [FactRequest(PortListeners(), on: target.name)] }

    func assess(_ facts: any FactReader, on host: Host) async throws -> Assessment {
        let state = try await facts.read(PortListeners(), on: host.name)
        if let problem = state.problem {
            return .fail(
                "\(problem), so it is not known which ports are taken",
                remedy: "apt-get install iproute2, or dnf install iproute"
            )
        }
        var (taken, unnamed, held, free): ([(text: String, port: Int)], [String], [String], [String]) = ([], [], [], [])
        for port in Self.ports(of: host, in: facts.cluster) {
            let listeners = state.listeners.filter { $0.port == port.number }
            let strangers = listeners.filter { listener in
                !listener.programs.isEmpty && !listener.programs.contains { $0.isOne(of: port.programs) }
            }
            if let stranger = strangers.first, let program = stranger.programs.first {
                taken.append(
                    (
                        "\(port.number)/tcp is taken by \(program.name) (pid \(program.pid), on \(stranger.address)),"
                            + " it is for \(port.programs.prefix(2).joined(separator: " or "))", port.number
                    )
                )
            } else if listeners.contains(where: \.programs.isEmpty) {
                unnamed.append("\(port.number)/tcp")
            } else if let program = listeners.first?.programs.first {
                held.append("\(port.number) by \(program.name)")
            } else {
                free.append("\(port.number)")
            }
        }
        if let first = taken.first {
            return .fail(
                taken.map(\.text).joined(separator: "; "),
                remedy: "ss -ltnp 'sport = :\(first.port)', and stop that program"
            )
        }
        guard unnamed.isEmpty else {
            return .warn("something listens on \(unnamed.joined(separator: ", ")), but ss does not tell what")
        }
        let parts = [
            held.isEmpty ? nil : "held: \(held.joined(separator: ", "))",
            free.isEmpty ? nil : "free: \(free.joined(separator: ", "))",
        ]
        return .ok(parts.compactMap { $0 }.joined(separator: "; "))
    }

    /// The TCP ports of a host's role, and the programs that may hold them.
    ///
    /// 10256 answers health checks of load balancers for kube-proxy, or for what stands in its place.
    static func ports(of host: Host, in cluster: Cluster) -> [(number: Int, programs: [String])] {
        var ports: [(number: Int, programs: [String])] = []
        if host.role == .master { ports.append((cluster.apiPort, ["kube-apiserver"])) }
        if cluster.etcdHosts.contains(where: { $0.name == host.name }) {
            ports += [(2379, ["etcd"]), (2380, ["etcd"])]
        }
        if host.role == .master || host.role == .worker { ports.append((10250, ["kubelet"])) }
        if host.role == .master { ports += [(10257, ["kube-controller-manager"]), (10259, ["kube-scheduler"])] }
        if host.role == .master || host.role == .worker {
            ports.append((10256, ["kube-proxy", "cilium-agent", "kube-router"]))
        }
        guard host.has(.loadBalancer) else { return ports }
        // On a master both may have the port, each at an address of its own.
        guard let shared = ports.firstIndex(where: { $0.number == cluster.loadBalancerPort }) else {
            return ports + [(cluster.loadBalancerPort, balancers)]
        }
        ports[shared].programs += balancers
        return ports
    }

    /// What may pass connections on; docker-proxy holds the ports of containers without the host's network.
    private static let balancers = ["haproxy", "nginx", "envoy", "traefik", "kube-vip", "docker-proxy"]
}

/// Who listens on which TCP port of a host.
struct PortListeners: Fact {
    static let name = "host.listeners"

    init() {}

    struct Program: Codable, Sendable, Hashable {
        /// As the kernel has it: 15 bytes at most.
        let name: String
        let pid: Int

        /// Whether it is one of the programs, or goes by one's name and a suffix (`etcd-3.5`).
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

        /// Whether a connection to an address of the host ends here; a name may stand for any address.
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
        /// Why they are not known.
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

    /// Nothing is ever changed because of it.
    func bound(_ value: Value) throws -> JSONValue? { nil }
}

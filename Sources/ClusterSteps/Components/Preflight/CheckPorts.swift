import ClusterModel
import RunEngine

/// `preflight.ports`: the ports of a host's role are free, or held by the program they are for.
///
/// A port must be free before a host joins, and is held afterwards; other checks find out whether a program that should run
/// does run. Any address counts: a listener on the loopback keeps a program from listening everywhere. Sources:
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
            return .warn("something listens on \(unnamed.joined(separator: ", ")), but ss does not show which program")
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

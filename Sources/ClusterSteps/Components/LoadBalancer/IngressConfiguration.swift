import ClusterModel
import RunEngine

/// The block of HAProxy's configuration that passes a cluster's ingress ports on to its workers.
///
/// Source: HAProxy's configuration manual, sections 4 and 5.
struct IngressConfiguration {
    private(set) var files: BalancerFiles
    private let cluster: Cluster
    private let nodes: [Host]

    /// `leaving` names a node that is no longer in the cluster.
    init(_ files: BalancerFiles, of cluster: Cluster, leaving: String = "") {
        let workers = cluster.hosts(in: .worker).filter { !$0.isCalled(leaving) }
        // Every node has the node ports, and without workers the masters run the applications.
        nodes = workers.isEmpty ? cluster.hosts(in: .master).filter { !$0.isCalled(leaving) } : workers
        self.cluster = cluster
        self.files = files
        self.files.hasBangComments = false
        self.files.owner = BlockOwner(cluster: cluster.id, subject: .ingress) { lines in
            // The VIP does not identify the cluster: a copied inventory has it too.
            HAProxyBackends(lines).sections.flatMap(\.servers).contains { server in
                cluster.nodes.contains { $0.hasAddress(server.address) }
            }
        }
    }

    /// Writes the block from the inventory; without ingress ports, removes the block.
    mutating func write() throws {
        guard let ports = cluster.ingress else {
            if let managed = files.managed { files[managed] = [] }
            return
        }
        try requireFree(ports)
        let sections = ports.map(section).joined(separator: [""])
        files.manage(Array(sections), replacing: [files.end(of: cluster.paths.haproxy)])
    }

    /// Makes each section of the block list the current nodes, and leaves its ports and options as they are.
    mutating func listNodes() {
        guard let managed = files.managed else { return }
        var body: [String] = []
        var isListed = false
        for line in ManagedBlock(lines: files[managed]).body {
            guard let nodePort = ProxySections.server(in: line, isNginx: false)?.port else {
                body.append(line)
                isListed = false
                continue
            }
            if !isListed { body += servers(at: nodePort) }
            isListed = true
        }
        files.manage(body, replacing: [])
    }

    /// A refused or silent connection goes to the next node; nothing was sent on it yet, so that is safe for any protocol.
    ///
    /// `transparent` lets the standby listen at a VIP that it does not hold.
    private func section(_ entry: IngressPort) -> [String] {
        let everywhere = cluster.nodes.contains { $0.clusterAddress.contains(":") } ? "[::]" : "*"
        let bind = cluster.vip.map { $0.withPort(entry.port) + " transparent" } ?? "\(everywhere):\(entry.port)"
        let options = [
            "check inter 1s fall 3 rise 2", entry.checkPort.map { "port \($0)" },
            entry.proxyProtocol ? "send-proxy-v2" : nil,
        ]
        let lines = [
            "bind \(bind)", "mode tcp", "option tcplog", "balance roundrobin",
            entry.check.map { "option httpchk GET \($0)" }, "option redispatch 1", "retries 3", "timeout connect 1s",
            "timeout check 3s", "timeout client 1h", "timeout server 1h",
            "default-server " + options.compactMap(\.self).joined(separator: " "),
        ]
        return ["listen \(cluster.id)-ingress-\(entry.port)"] + lines.compactMap { $0.map { "    " + $0 } }
            + servers(at: entry.nodePort)
    }

    private func servers(at nodePort: Int) -> [String] {
        nodes.map { "    server \($0.name) \($0.clusterAddress.withPort(nodePort))" }
    }

    /// HAProxy accepts two sections on one port, and the new one would take clients of the old one.
    private func requireFree(_ ports: [IngressPort]) throws {
        var outside = files
        if let managed = files.managed { outside[managed] = [] }
        for section in HAProxyBackends(outside.lines).sections {
            let shared = section.binds.filter { bind in
                cluster.vip.map { !bind.isOnOneAddress || IPAddress.areSame(bind.address, $0) } ?? true
            }
            guard let taken = ports.first(where: { entry in shared.contains { $0.covers(entry.port) } }) else {
                continue
            }
            throw OperatorMessage.refusal(
                "\(section.kind) \(section.name) has port \(taken.port) already",
                next: "remove that section, or take the port out of 'ingress' in the inventory"
            )
        }
    }
}

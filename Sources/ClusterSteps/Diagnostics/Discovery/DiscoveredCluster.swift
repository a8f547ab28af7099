package import ClusterModel
package import RunEngine

/// Access to the hosts of an inventory that is not written yet; the composition root provides it.
package protocol DraftHosts: Sendable {
    /// The cluster that the draft describes, and the facts of its hosts.
    func open(_ draft: InventoryDraft) async throws -> (cluster: Cluster, facts: FactCache)
    /// Whether known_hosts has a key for the host; nothing is contacted.
    func hasKey(for host: Host) -> Bool
    /// The login for `address`: the given one, and what ssh's configuration adds to it for the first host alone.
    func login(_ given: InventoryDraft.Login, for address: String, like first: String) -> InventoryDraft.Login
}

/// The inventory of a running cluster, read from one of its masters; no host is changed.
package struct DiscoveredCluster {
    /// The login for each address.
    typealias Logins = @Sendable (String) -> InventoryDraft.Login

    package var draft: InventoryDraft
    /// By the name of a host, why it could not be checked.
    package internal(set) var problems: [String: OperatorMessage] = [:]
    /// What could not be found out, or was left out.
    package internal(set) var gaps: [String] = []
    /// Whether kube-vip on the masters holds the VIP, so that there are no load balancers to find.
    package internal(set) var hasKubeVIP = false
    /// What should be changed before the first backup.
    package internal(set) var warnings: [String] = []

    /// - Parameters:
    ///   - address: Where the operator logs in to a master.
    ///   - login: The login for all hosts.
    ///   - balancers: The addresses of load balancers that the operator has named.
    ///   - hosts: The way to the hosts.
    /// - Throws: why that master cannot be read; the problems of all other hosts are only recorded.
    package init(
        from address: String,
        login: InventoryDraft.Login,
        balancers: [String],
        _ hosts: any DraftHosts
    ) async throws {
        let (alone, facts) = try await hosts.open(InventoryDraft(master: address, login: login))
        let master = try await FirstMaster(alone.hosts[0], facts.reader(of: alone))

        draft = InventoryDraft(id: Self.id(of: master), machines: [])
        draft.provesBackups = true
        draft.apiPort = master.apiPort
        draft.paths.pki = master.pki
        let logins: Logins = { hosts.login(login, for: $0, like: address) }
        addNodes(of: master, reachedAt: address, logins: logins)
        addEtcd(of: master, logins: logins)
        try await checkMachines(against: master, hosts)
        try await addEndpoint(of: master, named: balancers, logins: logins, hosts)
        addRanges(of: master)
    }

    /// Clusters with one id share their lock and their folder of backups, and most are called `kubernetes`.
    private static func id(of master: FirstMaster) -> String {
        let name = (master.configuration["clusterName"]?.stringValue ?? "").lowercased()
        let isOwn = isSafeName(name) && name.count <= 50 && !["kubernetes", "cluster.local"].contains(name)
        return "\(isOwn ? name : "cluster")-\(master.members.uid.prefix(6))"
    }

    /// The other nodes get the kind of address that the operator used for the first: a name, an external or an internal one.
    private mutating func addNodes(of master: FirstMaster, reachedAt given: String, logins: Logins) {
        let own = master.node
        let isByName = given.lowercased() == own.name || given.lowercased().hasPrefix(own.name + ".")
        let isExternal = own.externalAddresses.contains { IPAddress.areSame($0, given) }
        // The VIP leads to another master tomorrow.
        let isEndpoint = (master.endpointAddresses + [master.endpoint.hostOfURL]).contains(given)

        let nodes = master.members.nodes.sorted { ($0.isMaster ? 0 : 1, $0.name) < ($1.isMaster ? 0 : 1, $1.name) }
        for node in nodes {
            guard node.isLinux else {
                gaps.append("\(node.name) is left out: it runs Windows")
                continue
            }
            let inner = master.clusterAddress(of: node)
            var outer = inner
            if isByName {
                outer = node.name + given.dropFirst(own.name.count)
            } else if isExternal {
                outer = node.externalAddresses.first ?? inner
            } else if node == own, !isEndpoint || inner == nil {
                outer = given
            }
            guard let address = outer, [address, inner ?? address].allSatisfy({ machine(at: $0) == nil }) else {
                let event = "it is left out, because its Node has no address of its own; add it to the file by hand"
                problems[node.name] = OperatorMessage(.refused, event)
                continue
            }
            if inner == nil { gaps.append("the Node \(node.name) has no address of its own; set its clusterAddress") }
            draft.machines.append(
                InventoryDraft.Machine(
                    name: freeName(node.name),
                    address: address,
                    clusterAddress: IPAddress.areSame(address, inner ?? address) ? nil : inner,
                    roles: [node.isMaster || node == own ? .master : .worker],
                    login: logins(address)
                )
            )
        }
    }

    private mutating func addEtcd(of master: FirstMaster, logins: Logins) {
        guard !master.hasEtcdPods else { return addStackedEtcd(master.members.nodes) }
        let servers = master.etcdServers.filter { !$0.isLocalHost }
        guard !servers.isEmpty else {
            return gaps.append(
                "the API server names only its own etcd; if not every master has one, list them under etcd:"
            )
        }
        draft.topology = .external
        if servers.count == 1, draft.machines.count(where: { $0.roles.contains(.master) }) > 1 {
            gaps.append(
                "the API server names only one etcd, \(servers[0]); if that is a proxy, list the members under etcd:"
            )
        }
        for server in servers.uniqued {
            if let index = machine(at: server) {
                draft.machines[index].roles.append(.etcd)
            } else {
                let name = freeName("etcd-\(draft.machines.count { $0.roles.contains(.etcd) } + 1)")
                draft.machines.append(
                    InventoryDraft.Machine(name: name, address: server, roles: [.etcd], login: logins(server))
                )
            }
        }
    }

    /// A master without a pod of etcd stays a member, because its pod may only be down.
    private mutating func addStackedEtcd(_ nodes: [ClusterMembers.Node]) {
        for node in nodes where node.isMaster && !node.hasEtcdPod {
            gaps.append("\(node.name) has no pod of etcd; if it is no member, list the members under etcd:")
        }
        let onWorkers = nodes.filter { !$0.isMaster && $0.hasEtcdPod }.map(\.name)
        guard !onWorkers.isEmpty else { return }
        for (index, machine) in draft.machines.enumerated()
        where machine.roles.contains(.master) || onWorkers.contains(machine.name) {
            draft.machines[index].roles.append(.etcd)
        }
    }

    /// Ranges that the inventory would refuse are left out; no runbook for a running cluster needs them.
    private mutating func addRanges(of master: FirstMaster) {
        let (pods, services) = (master.podRanges, master.serviceRanges)
        let addresses = (draft.machines.map { $0.clusterAddress ?? $0.address } + [draft.vip ?? ""]).compactMap(
            IPAddress.init
        )
        func single(_ ranges: [CIDR], apartFrom others: [CIDR]) -> String? {
            guard let range = ranges.first, ranges.count == 1 else { return nil }
            return addresses.contains(where: range.contains) || others.contains(where: range.overlaps)
                ? nil : "\(range)"
        }
        draft.networks.pods = single(pods, apartFrom: services)
        draft.networks.services = single(services, apartFrom: [])
    }

    func machine(at address: String) -> Int? {
        draft.machines.firstIndex { machine in
            [machine.address, machine.clusterAddress ?? "", machine.name].contains { IPAddress.areSame($0, address) }
        }
    }

    /// A name that no other host has, and that selectors do not use.
    func freeName(_ wanted: String) -> String {
        let taken = Set(draft.machines.map(\.name) + HostSelector.groups.map { $0.lowercased() })
        guard taken.contains(wanted) else { return wanted }
        return (2...).lazy.map { "\(wanted)-\($0)" }.first { !taken.contains($0) } ?? wanted
    }
}

extension FirstMaster {
    private static func ranges(_ list: String?) -> [CIDR] {
        (list ?? "").split(separator: ",").compactMap { HostFirewall.range(String($0)) }
    }

    var podRanges: [CIDR] { Self.ranges(configuration["networking", "podSubnet"]?.stringValue) }
    var serviceRanges: [CIDR] { Self.ranges(flags["service-cluster-ip-range"]) }
}

extension InventoryDraft {
    /// One master, whose name is not known yet; messages call it by its address.
    package init(master address: String, login: Login) {
        let isUsable = isSafeName(address) && !HostSelector.groups.contains { $0.lowercased() == address }
        let master = Machine(name: isUsable ? address : "master", address: address, roles: [.master], login: login)
        self.init(id: "unknown", machines: [master])
    }
}

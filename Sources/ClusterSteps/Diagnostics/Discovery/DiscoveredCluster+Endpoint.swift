import ClusterModel
import RunEngine

extension DiscoveredCluster {
    /// A host whose proxy passes the endpoint's port on to this cluster's masters.
    private struct Balancer {
        let name: String
        /// The endpoint's address, if that is the host's own and nothing moves it.
        let ownEndpoint: String?
        /// The other load balancers that its keepalived names.
        let peers: [String]
    }

    /// Finds the VIP and the load balancers behind kubeadm's `controlPlaneEndpoint`.
    mutating func addEndpoint(
        of master: FirstMaster,
        named: [String],
        logins: Logins,
        _ hosts: any DraftHosts
    ) async throws {
        let endpoint = master.endpoint
        let addresses = master.endpointAddresses.filter { !$0.isLoopbackAddress }
        if let port = endpoint.firstMatch(of: /(?:\]|^[^:]*):([0-9]+)$/).flatMap({ Int($0.1) }), !addresses.isEmpty {
            draft.loadBalancerPort = port
        }
        let isOfHost = addresses.contains { machine(at: $0) != nil }
        if addresses.count == 1, !isOfHost { draft.vip = addresses[0] }

        var asked = Set<String>()
        let clients = try await searchMasters(besides: master.podRanges, hosts)
        let found = try await search(named: named, clients, logins, &asked, hosts)
        _ = try await search(named: [], found.flatMap(\.peers), logins, &asked, hosts)
        // The endpoint may be the own address of a single load balancer.
        if let vip = draft.vip, machine(at: vip) != nil { draft.vip = nil }

        let count = draft.machines.count { $0.roles.contains(.loadBalancer) }
        if count == 0, draft.vip != nil { hasKubeVIP = try await mastersHaveKubeVIP(hosts) }
        guard !hasKubeVIP else { return }
        guard count == 0 || count == 1 && draft.vip != nil else { return }
        gaps.append(Self.gap(about: master, balancers: count, vip: draft.vip, isOfHost: isOfHost))
        let strangers = clients.filter { !asked.contains($0) }.prefix(8)
        guard !strangers.isEmpty else { return }
        gaps.append(
            "these clients of the API servers have no known host key, and were not contacted: \(strangers.listed)"
        )
    }

    /// Its process counts, because kube-vip may also be a DaemonSet.
    private func mastersHaveKubeVIP(_ hosts: any DraftHosts) async throws -> Bool {
        let (cluster, cache) = try await hosts.open(draft)
        let masters = cluster.hosts(in: .master).filter { problems[$0.name.text] == nil }
        let vip = draft.vip.flatMap(IPAddress.init)
        let found = await SharedReading(cache.reader(of: cluster), of: masters) { _ in HostAddresses(cluster.paths) }
            .known
        return found.contains { _, state in state.mover?.name == "kube-vip" && vip.map(state.places)?.isEmpty == false }
    }

    private static func gap(about master: FirstMaster, balancers: Int, vip: String?, isOfHost: Bool) -> String {
        let advice =
            "add those that you can log in to, and remove cluster.vip if it is a load balancer's own address"
        if let vip {
            return "\(balancers == 0 ? "no" : "only one") load balancer was found for the VIP \(vip); \(advice)"
        }
        if master.endpoint.isEmpty { return "kubeadm-config has no controlPlaneEndpoint, so no VIP was found" }
        let what =
            if master.endpointAddresses.isEmpty {
                "does not resolve"
            } else if isOfHost {
                "leads to a node"
            } else {
                "resolves to \(master.endpointAddresses.listed)"
            }
        return "the endpoint \(master.endpoint) \(what), so no VIP was found; if there is one, set cluster.vip"
    }

    /// Marks the masters that are load balancers too, and returns the API servers' clients that are neither hosts nor pods.
    private mutating func searchMasters(besides pods: [CIDR], _ hosts: any DraftHosts) async throws -> [String] {
        let (cluster, cache) = try await hosts.open(draft)
        let masters = cluster.hosts(in: .master).filter { problems[$0.name.text] == nil }
        let clients = APIClients(port: cluster.apiPort)
        await cache.prefetch(masters.flatMap { Self.facts(on: $0, in: cluster) + [FactRequest(clients, on: $0.name)] })
        let facts = cache.reader(of: cluster)
        var seen: [String] = []
        for master in masters {
            do {
                seen += try await facts.read(clients, on: master.name)
                guard try await Self.balancer(master, vip: draft.vip, facts) != nil else { continue }
                if let index = machine(at: master.name.text) { draft.machines[index].roles.append(.loadBalancer) }
            } catch { problems[master.name.text] = error.message }
        }
        return seen.uniqued.filter { client in
            let isPod = IPAddress(client).map { address in pods.contains { $0.contains(address) } } ?? false
            return !isPod && !client.isLoopbackAddress && machine(at: client) == nil
        }
    }

    /// Adds the load balancers among these addresses, and all that the operator has named.
    ///
    /// The other addresses may be any client, so only those with a known host key are contacted.
    private mutating func search(
        named: [String],
        _ others: [String],
        _ logins: Logins,
        _ asked: inout Set<String>,
        _ hosts: any DraftHosts
    ) async throws -> [Balancer] {
        for index in named.compactMap(machine(at:)) where !draft.machines[index].roles.contains(.loadBalancer) {
            draft.machines[index].roles.append(.loadBalancer)
        }
        let addresses = (named + others).uniqued.filter { !asked.contains($0) && machine(at: $0) == nil }
        var trial = self
        // The inventory refuses a VIP that is the address of a host, as the endpoint of a single load balancer is.
        trial.draft.vip = nil
        for address in addresses {
            let name = trial.freeName("load-balancer")
            trial.draft.machines.append(
                .init(name: name, address: address, roles: [.loadBalancer], login: logins(address))
            )
        }
        let candidates = trial.draft.machines.suffix(addresses.count)
        guard !candidates.isEmpty else { return [] }
        let (cluster, cache) = try await hosts.open(trial.draft)
        let contacted = candidates.compactMap { machine in
            cluster.hosts.first { $0.name.text == machine.name }.map { (machine: machine, host: $0) }
        }.filter { named.contains($0.machine.address) || hosts.hasKey(for: $0.host) }
        await cache.prefetch(contacted.flatMap { Self.facts(on: $0.host, in: cluster) })

        var found: [Balancer] = []
        for (candidate, host) in contacted {
            asked.insert(candidate.address)
            var machine = candidate
            var problem: OperatorMessage?
            do {
                if let balancer = try await Self.balancer(host, vip: draft.vip, cache.reader(of: cluster)) {
                    // A host may be named by the operator, and be a client under another address too.
                    guard !found.contains(where: { $0.name == balancer.name }) else { continue }
                    found.append(balancer)
                    if balancer.ownEndpoint != machine.address { machine.clusterAddress = balancer.ownEndpoint }
                    if isSafeName(balancer.name) { machine.name = balancer.name }
                } else {
                    let event = "neither HAProxy nor nginx passes port \(cluster.loadBalancerPort) on to these masters"
                    problem = OperatorMessage(.refused, at: machine.address, event, next: "rollbook plan preflight")
                }
            } catch { problem = error.message }
            guard problem == nil || named.contains(candidate.address) else { continue }
            machine.name = freeName(machine.name)
            problems[machine.name] = problem
            draft.machines.append(machine)
        }
        return found
    }

    private static func facts(on host: Host, in cluster: Cluster) -> [FactRequest] {
        let facts: [any Fact] = [LoadBalancerState(cluster.paths), MachineIdentity(), HostAddresses(cluster.paths)]
        return facts.map { FactRequest($0, on: host.name) }
    }

    private static func balancer(
        _ host: Host,
        vip: String?,
        _ facts: any FactReader
    ) async throws(FactFailure) -> Balancer? {
        let cluster = facts.cluster
        let state = try await facts.read(LoadBalancerState(cluster.paths), on: host.name)
        let instance = vip.flatMap(state.vrrp.instance)
        // A host that merely holds the VIP now is found by its own address.
        if instance != nil, vip.map(host.hasAddress) == true { return nil }
        guard let route = state.route(of: cluster)?.route else { return nil }
        // Servers may come from DNS or from variables, and then only the VIP shows whose proxy this is.
        switch route.ownership {
        case .own: break
        case .unproven: guard instance != nil else { return nil }
        case .free: return nil
        }
        let own = try await facts.read(HostAddresses(cluster.paths), on: host.name)
        let hasEndpoint = vip.flatMap(IPAddress.init).flatMap(own.holds) != nil
        return Balancer(
            name: try await facts.read(MachineIdentity(), on: host.name).hostname.lowercased(),
            ownEndpoint: hasEndpoint && instance == nil && !own.isMoved ? vip : nil,
            peers: instance?.unicastPeers ?? []
        )
    }
}

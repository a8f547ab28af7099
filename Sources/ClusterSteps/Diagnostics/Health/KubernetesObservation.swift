import ClusterModel
import RunEngine

/// The facts about Kubernetes above its API servers and etcd; a part is nil if it could not be read.
struct KubernetesObservation: Sendable {
    var hosts: [HostName: NodeHealth.Value] = [:]
    var activity: [HostName: EtcdActivity.Value] = [:]
    var nodes: ClusterNodes.Value?
    var pods: TroubledPods.Value?
    var services: EssentialServices.Value?
    var probes: [HostName: ServiceProbe.Value] = [:]
    /// The nodes whose clocks are far behind the clock of the master that was queried.
    var behind: [String] = []
    /// What could not be read although its host answers, and why.
    var unseen: [(host: HostName, what: String)] = []
    /// The same for etcd's logs, which never show that a part is down.
    var unseenLogs: [(host: HostName, what: String)] = []

    /// The facts that need no API, for prefetching.
    static func facts(in cluster: Cluster) -> [FactRequest] {
        cluster.nodes.map { FactRequest(NodeHealth(cluster.paths), on: $0.name) }
    }

    init() {}

    /// Reads from the hosts that answer, and queries the API servers of `readyMasters`.
    init(of answering: [Host], readyMasters: [Host], _ cache: FactCache, in cluster: Cluster, depth: HealthDepth) async
    {
        let facts = cache.reader(of: cluster)
        let nodeHosts = answering.filter(cluster.nodes.contains)
        let members = depth == .full ? answering.filter(cluster.etcdHosts.contains) : []
        let activityRequests = members.map { FactRequest(EtcdActivity(cluster.paths), on: $0.name) }
        // A host runs its queries one after another, so each list goes to a different master.
        let apis =
            readyMasters.isEmpty
            ? [] : (0..<3).map { KubernetesAPI(on: readyMasters[$0 % readyMasters.count], in: cluster) }
        if !apis.isEmpty {
            let (nodeList, podList, serviceList) = (
                ClusterNodes(apis[0]), TroubledPods(apis[1]), EssentialServices(apis[2])
            )
            let masters = apis.map(\.master.name)
            await cache.prefetch([
                FactRequest(nodeList, on: masters[0]), FactRequest(podList, on: masters[1]),
                FactRequest(serviceList, on: masters[2]),
            ])
            nodes = await read(nodeList, as: "nodes", on: masters[0], facts)
            if let first = nodes, let seconds = first.secondsToRenew {
                nodes = await read(ClusterNodes(apis[0], after: seconds), as: "nodes", on: masters[0], facts)
                behind = nodes?.creditRenewals(since: first) ?? []
            }
            pods = await read(podList, as: "pods", on: masters[1], facts)
            services = await read(serviceList, as: "Services", on: masters[2], facts)
        }
        for host in nodeHosts {
            hosts[host.name] = await read(NodeHealth(cluster.paths), as: "kubelet", on: host.name, facts)
        }
        await probeServices(from: nodeHosts.filter { nodes?.node(of: $0) != nil }.map(\.name), cache, facts)
        await cache.prefetch(activityRequests)
        for host in members {
            switch await facts.look(at: EtcdActivity(cluster.paths), on: host.name) {
            case .seen(let value): activity[host.name] = value
            case .couldNotLook(let why): unseenLogs.append((host.name, "etcd's log: \(why.event)"))
            }
        }
    }

    /// Asks without root where it can.
    ///
    /// A firewall may have rules for single users, so root asks again if an answer is missing.
    mutating func probeServices(from nodes: [HostName], _ cache: FactCache, _ facts: any FactReader) async {
        var asLogin: [(host: HostName, probe: ServiceProbe)] = []
        var asRoot: [(host: HostName, probe: ServiceProbe)] = []
        for (turn, host) in nodes.enumerated() {
            let pods = services?.dnsPods(forTurn: turn) ?? []
            asRoot.append((host, ServiceProbe(services?.api, dnsPods: pods)))
            guard let dns = hosts[host]?.dns else { continue }
            asLogin.append((host, ServiceProbe(services?.api, dnsPods: pods, dns: dns)))
        }
        await cache.prefetch(asLogin.map { FactRequest($0.probe, on: $0.host) })
        for (host, probe) in asLogin {
            if case .seen(let value) = await facts.look(at: probe, on: host), value.isAnswered { probes[host] = value }
        }
        let left = asRoot.filter { probes[$0.host] == nil }
        await cache.prefetch(left.map { FactRequest($0.probe, on: $0.host) })
        for (host, probe) in left { probes[host] = await read(probe, as: "DNS and Services", on: host, facts) }
    }

    private mutating func read<F: Fact>(
        _ fact: F,
        as part: String,
        on host: HostName,
        _ facts: any FactReader
    ) async -> F.Value? {
        switch await facts.look(at: fact, on: host) {
        case .seen(let value): return value
        case .couldNotLook(let why):
            unseen.append((host, "\(part): \(why.event)"))
            return nil
        }
    }
}

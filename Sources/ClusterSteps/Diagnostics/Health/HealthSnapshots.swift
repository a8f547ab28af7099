package import ClusterModel
package import RunEngine

/// The findings of `health`, for a run's comparison before and after its changes.
package struct HealthSnapshots: HealthSource {
    /// Workers that a turn did not touch show damage to the network or to DNS that affects the whole cluster.
    private static let sampledWorkers = 2

    private let connections: any HostConnections
    private let parallel: Int
    private let silences: Silences

    package init(connections: any HostConnections, parallel: Int, silences: Silences) {
        self.connections = connections
        self.parallel = parallel
        self.silences = silences
    }

    package func hosts(toAskAfter batch: [HostName], in cluster: Cluster) -> Set<HostName> {
        let changed = Set(batch)
        let central = cluster.hosts(in: .master) + cluster.etcdHosts + cluster.hosts(in: .loadBalancer)
        let sample = cluster.hosts(in: .worker).filter { !changed.contains($0.name) }.suffix(Self.sampledWorkers)
        return changed.union((central + sample).map(\.name))
    }

    package func snapshot(of cluster: Cluster, asking hosts: Set<HostName>) async -> HealthSnapshot {
        await snapshot(.full, of: cluster, asking: hosts, reusing: nil)
    }

    package func quickSnapshot(
        of cluster: Cluster,
        asking hosts: Set<HostName>,
        reusing known: FactCache?
    ) async -> HealthSnapshot {
        await snapshot(.quick, of: cluster, asking: hosts, reusing: known)
    }

    private func snapshot(
        _ depth: HealthDepth,
        of cluster: Cluster,
        asking hosts: Set<HostName>,
        reusing known: FactCache?
    ) async -> HealthSnapshot {
        let limited = LimitedConnections(base: connections, hosts: hosts)
        let cache = FactCache(cluster: cluster, connections: limited, parallel: parallel)
        if let known { await cache.reuse(answersOf: known, from: hosts) }
        let health = await ClusterHealth.read(cluster, cache, depth: depth, backup: nil, means: nil, silences: silences)
        return HealthSnapshot(health, asked: hosts, silences: silences)
    }
}

/// Connections to some hosts only; all others fail at once.
private struct LimitedConnections: HostConnections {
    let base: any HostConnections
    let hosts: Set<HostName>

    var executor: (any TaskExecutor)? { base.executor }

    func connection(to host: Host) async throws(TransportError) -> any HostConnection {
        guard hosts.contains(host.name) else { throw TransportError(.refused, host: host.name, "it was not asked") }
        return try await base.connection(to: host)
    }

    func drop(_ host: HostName) async { await base.drop(host) }
}

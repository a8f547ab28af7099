package import ClusterModel

/// The health of everything above the API servers and etcd.
package struct KubernetesHealth: Sendable {
    package struct Nodes: Sendable, Hashable {
        package let total: Int
        package let ready: Int
        package let cordoned: Int
    }

    package struct Pods: Sendable, Hashable {
        /// The number of pods that belong to the system.
        package let system: Int
        package let unready: Int
        /// The number of their containers that exited within the last hour.
        package let restarted: Int
        /// The number of pods without a node, in any namespace.
        package let pending: Int
    }

    /// How many nodes ran a probe, and on how many it succeeded.
    package struct Tries: Sendable, Hashable {
        package let tried: Int
        package let worked: Int

        fileprivate init(_ results: [Bool]) { (tried, worked) = (results.count, results.count { $0 }) }
    }

    /// Nil, like `pods`, if the API could not be queried.
    package let nodes: Nodes?
    package let pods: Pods?
    package let dns: Tries
    package let service: Tries
    package let leaderships: [Leadership]
    package let etcdWork: EtcdWork?
    /// The versions of the API servers, oldest first.
    package let versions: [KubernetesVersion]
    package let kubeletVersions: [KubernetesVersion]
    let reliances: [Reliance]
    let findings: [HealthFinding]
    /// The findings that starting pods will have if they do not become ready.
    let starting: [HealthFinding]
    let unchecked: [FindingName]
    /// Why parts that a run compares could not be read.
    let unread: [String]
    /// Whether everything that affects the number of spare hosts could be checked.
    let isWhole: Bool

    init(_ cluster: Cluster, _ observations: [HostObservation], _ seen: KubernetesObservation, readyMasters: [HostName])
    {
        nodes = seen.nodes.map { all in
            let ready = all.nodes.count { $0.silence(at: all.clock) == nil }
            return Nodes(total: all.nodes.count, ready: ready, cordoned: all.nodes.count(where: \.isCordoned))
        }
        pods = seen.pods.map { all in
            let restarted = all.endings.count { $0.secondsAgo < 3600 }
            return Pods(
                system: all.systemPods,
                unready: all.unready.count,
                restarted: restarted,
                pending: all.pending.count
            )
        }
        dns = Tries(seen.probes.values.filter { $0.nameServer != nil }.map { $0.dnsProblem == nil })
        service = Tries(seen.probes.values.compactMap(\.reachesService))
        leaderships = Leadership.all(in: cluster, seen, readyMasters: readyMasters)
        etcdWork = EtcdWork(seen.activity, in: cluster)
        versions = Set(seen.hosts.values.compactMap(\.apiVersion)).sorted()
        kubeletVersions = Set((seen.nodes?.nodes ?? []).compactMap(\.version)).sorted()
        reliances = Reliance.all(in: cluster, observations, seen, leaderships: leaderships, readyMasters: readyMasters)
        isWhole = seen.unseen.isEmpty && seen.unseenLogs.isEmpty

        let names = NodeNames(seen.nodes, of: cluster)
        starting = seen.pods.map { PodFindings(pods: $0, names: names).starting } ?? []
        unchecked = seen.unchecked(in: cluster)
        unread = seen.unseen.map { "\($0.host): \($0.what)" }
        let servers = observations.compactMap(\.api).filter(\.isReady)
        var found = NodeFindings(cluster: cluster, seen: seen).all
        found += etcdWork?.findings ?? []
        found += leaderships.flatMap(\.findings)
        found += seen.pods.map { PodFindings(pods: $0, names: names).all } ?? []
        found += ServiceFindings(cluster: cluster, seen: seen, names: names, servers: servers).all
        findings = found + (seen.unseen + seen.unseenLogs).map { .unseen(on: $0.host, $0.what) }
    }
}

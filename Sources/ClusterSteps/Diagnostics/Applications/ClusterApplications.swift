package import ClusterModel
package import RunEngine

/// The applications of a running cluster, for a run's comparison before and after each turn.
package struct ClusterApplications: ApplicationSource {
    private let connections: any HostConnections
    private let parallel: Int
    private let silences: Silences

    package init(connections: any HostConnections, parallel: Int, silences: Silences) {
        self.connections = connections
        self.parallel = parallel
        self.silences = silences
    }

    private func reader(of cluster: Cluster, avoiding host: HostName? = nil) async throws -> ApplicationReader {
        let cache = FactCache(cluster: cluster, connections: connections, parallel: parallel)
        return try await ApplicationReader(cache, of: cluster, avoiding: host)
    }

    package func running(
        on hosts: [Host],
        in cluster: Cluster
    ) async -> Look<(pods: [TurnBaseline.Pods], clock: UTCMoment)> {
        await ApplicationReader.look {
            let reader = try await reader(of: cluster, avoiding: hosts.first?.name)
            let nodes = try await reader.read(ClusterNodes(reader.api))
            let names = nodes.names(of: hosts)
            let pods = try await reader.pods(reader.lists(on: Set(names.keys))).filter { names[$0.node] != nil }
            guard !pods.isEmpty else { return ([], nodes.clock) }
            async let boots = reader.boots(of: pods.filter(\.isReady).compactMap { names[$0.node] }.uniqued)
            var state = try await reader.state(with: pods, workloadsIn: Set(pods.map(\.namespace)))
            try await reader.add(pods.namespacesOfOperators, to: &state)
            state.boots = await boots
            return (state.baseline(of: names), nodes.clock)
        }
    }

    package func compare(
        with baselines: [TurnBaseline],
        in cluster: Cluster,
        ignoring ignored: Set<FindingName>
    ) async -> Look<[TurnComparison]> {
        let all = baselines.flatMap(\.pods)
        guard !all.isEmpty else { return .seen(baselines.map { _ in TurnComparison(findings: [], outages: []) }) }
        return await ApplicationReader.look {
            let reader = try await reader(of: cluster, avoiding: all.last?.host)
            let present = all.map(\.host).uniqued.filter { !ignored.contains(FindingName(nil, on: $0)) }
            async let boots = reader.boots(of: present)
            let pods = try await reader.pods(reader.lists(on: Set(all.map(\.node))))
            var state = try await reader.state(with: pods, workloadsIn: Set(all.map(\.owner.namespace)))
            state.boots = await boots
            let unclear = Set(baselines.flatMap { TurnReview($0, state).namespacesToRead })
            try await reader.add(unclear, to: &state)
            await reader.addOwners(of: baselines.flatMap { TurnReview($0, state).lacking }, to: &state)
            let lostNodes = Set(state.nodes.nodes.filter { !$0.isReady }.map(\.name))
                .subtracting(state.nodes.names(of: cluster.nodes).keys)
            return baselines.map { baseline in
                let review = TurnReview(baseline, state, lostNodes: lostNodes)
                let lacking = review.lacking.filter { !isExcusedAsSystemPod($0, ignored) }
                return TurnComparison(findings: lacking.map(review.finding), outages: review.outages)
            }
        }
    }

    /// The operator need not name the same pod twice.
    private func isExcusedAsSystemPod(_ entry: TurnBaseline.Pods, _ ignored: Set<FindingName>) -> Bool {
        let name = FindingName(.systemPods, subject: entry.application.name, on: entry.host)
        guard entry.application.namespace == "kube-system" else {
            return ignored.contains(name) || ignored.contains(name.onAnyHost)
        }
        return silences[.systemPods] != nil || name.isCovered(by: ignored)
    }

    package func count(in cluster: Cluster) async -> Look<ApplicationCount> {
        await ApplicationReader.look {
            let reader = try await reader(of: cluster)
            return ApplicationCount(try await reader.read(ClusterWorkloads(reader.api)))
        }
    }
}

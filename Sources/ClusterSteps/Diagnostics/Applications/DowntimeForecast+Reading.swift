import ClusterModel
import RunEngine

extension DowntimeForecast {
    /// Nil if the plan neither drains nor reboots a node.
    init?(of plan: Plan, _ cache: FactCache) async {
        let stopping = plan.steps.filter {
            [DrainNode.kind, RebootHost.kind].contains($0.kind) && !$0.decision.isNothingToDo
        }
        let stopped = Set(stopping.map(\.host))
        let hosts = plan.cluster.nodes.filter { stopped.contains($0.name) }
        guard !hosts.isEmpty else { return nil }
        let look = await ApplicationReader.look {
            let reader = try await ApplicationReader(cache, of: plan.cluster, avoiding: hosts.last?.name)
            let api = reader.api
            let nodes = try await reader.read(ClusterNodes(api))
            let names = nodes.names(of: hosts)
            // These are the lists that the drains were decided on, so they are not read again.
            let readsAll = DrainOutlook.readsAllPods(for: hosts.count, among: nodes)
            let pods = try await reader.pods(
                readsAll ? [ClusterPods(api)] : names.keys.sorted().map { ClusterPods(api, on: $0) }
            )
            var state = try await reader.state(
                with: pods,
                workloadsIn: readsAll || hosts.count > 1 ? [] : Set(pods.map(\.namespace))
            )
            if !readsAll { try await reader.add(pods.namespacesOfOperators, to: &state) }
            let hasClaims = pods.contains { $0.placement?.claims.isEmpty == false }
            var outlook = DowntimeOutlook(
                state,
                hosts: names,
                pods: pods,
                capacities: pods.contains { $0.placement != nil } ? try await reader.read(NodeCapacities(api)) : [:],
                volumes: hasClaims ? try await reader.read(LocalVolumes(api)) : []
            )
            return outlook.applications(in: Self.batches(of: stopping, in: plan, names))
        }
        switch look {
        case .seen(let applications): self.init(applications)
        case .couldNotLook(let why): self.init([], unknown: why.event)
        }
    }

    private static func batches(
        of steps: [PlannedStep],
        in plan: Plan,
        _ hosts: [String: HostName]
    ) -> [DowntimeOutlook.Batch] {
        let nodes = Dictionary(hosts.map { ($1, $0) }) { $1 }
        return Dictionary(grouping: steps, by: \.stage).sorted { $0.key < $1.key }.flatMap { stage, steps in
            let byKind = Dictionary(grouping: steps, by: \.kind).mapValues { Set($0.map(\.host)) }
            return plan.stages[stage].batches.map { batch in
                func those(with kind: String) -> Set<String> {
                    Set(batch.filter { byKind[kind]?.contains($0) == true }.compactMap { nodes[$0] })
                }
                return DowntimeOutlook.Batch(
                    drained: those(with: DrainNode.kind),
                    rebooted: those(with: RebootHost.kind)
                )
            }
        }
    }
}

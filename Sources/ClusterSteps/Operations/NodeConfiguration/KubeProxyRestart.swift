import ClusterModel
import RunEngine

/// Replaces kube-proxy's pods on some nodes, and verifies the new pods.
///
/// kube-proxy has no readiness probe, so the DaemonSet's own rollout would continue even if the new pods crash.
struct KubeProxyRestart {
    /// How long a new pod must stay up; a pod that cannot use its mode exits within a second or two.
    private static let watched = Duration.seconds(10)

    let api: KubernetesAPI
    let timeout: Duration
    let context: StepContext
    /// By the name of its node, every host that has to reach a Service afterwards.
    var witnesses: [String: Host] = [:]

    /// Nil if all went well.
    func problem(replacingOn nodes: [String]) async throws -> String? {
        let old = try await KubeProxyPod.all(api, context).filter { nodes.contains($0.node) }.map(\.name)
        if !old.isEmpty {
            let deletion = ["-n", "kube-system", "delete", "pods", "--wait=false", "--ignore-not-found"]
            try await api.kubectl(deletion + old, in: context)
        }
        if let problem = try await problem(ofSuccessorsOf: old, on: nodes) { return problem }

        let hosts = witnesses.filter { nodes.contains($0.key) }
        guard let node = try await unserved(among: hosts, within: timeout).first else { return nil }
        let pod = try await KubeProxyPod.all(api, context).first { $0.node == node }
        let reason = await pod?.lastError(api, context)
        return "\(node) is not seen to reach a new Service\(reason.map { ": \($0)" } ?? "")"
    }

    /// Nil if the pods on these nodes stay up; earlier restarts do not count, because a pod may be old.
    func problem(ofPodsOn nodes: [String]) async throws -> String? {
        guard !nodes.isEmpty else { return nil }
        let restarts = try await KubeProxyPod.all(api, context).map { ($0.name, $0.restarts) }
        return try await problem(ofSuccessorsOf: [], on: nodes, earlierRestarts: Dictionary(restarts) { $1 })
    }

    private func problem(
        ofSuccessorsOf old: [String],
        on nodes: [String],
        earlierRestarts: [String: Int] = [:]
    ) async throws -> String? {
        var steady: (pods: Set<KubeProxyPod>, since: Duration)?
        let found: Awaited<KubeProxyPod?> = try await context.watch(within: timeout + Self.watched, every: .seconds(2))
        {
            let pods = try await KubeProxyPod.all(api, context).filter {
                nodes.contains($0.node) && !old.contains($0.name) && !$0.isLeaving
            }
            // One restart is tolerated, because the previous container may still have held the port.
            let crashed = pods.first { $0.restarts - earlierRestarts[$0.name, default: 0] > 1 }
            if let crashed { return .done(crashed) }
            let lacking = nodes.filter { node in !pods.contains { $0.node == node && !$0.started.isEmpty } }
            if let node = try await withoutLostNodes(lacking).first {
                steady = nil
                return .notYet("kube-proxy does not run on \(node)", next: "")
            }
            let since = steady.flatMap { $0.pods == Set(pods) ? $0.since : nil } ?? context.time.uptime
            steady = (Set(pods), since)
            guard context.time.uptime - since < Self.watched else { return .done(nil) }
            return .notYet("kube-proxy has only just started on \(nodes.prefix(3).listed)", next: "")
        }
        switch found {
        case .notYet(let obstacle): return obstacle.text
        case .done(nil): return nil
        case .done(let crashed?):
            return
                "kube-proxy ends on \(crashed.node): \(await crashed.lastError(api, context) ?? "its log has no error")"
        }
    }

    /// A node outside the inventory may be taken away at any time, as a spot node is.
    private func withoutLostNodes(_ nodes: [String]) async throws -> [String] {
        guard !nodes.isEmpty else { return [] }
        let seen = try await context.freshFacts().read(ClusterNodes(api), on: api.master.name)
        let awaited = seen.nodes.filter(\.isReady) + context.cluster.nodes.compactMap(seen.node)
        return nodes.filter(Set(awaited.map(\.name)).contains)
    }

    /// The given nodes that cannot reach a newly created Service.
    func unserved(among hosts: [String: Host], within limit: Duration) async throws -> [String] {
        guard !hosts.isEmpty else { return [] }
        let address = try await api.output(of: api.command(Script.testService), in: context)
        let probe = ServiceProbe(EssentialServices.Address(host: address, port: 443))
        var left = hosts
        try await context.linger(upTo: limit) {
            let facts = await context.freshFacts(readingAhead: left.values.map { FactRequest(probe, on: $0.name) })
            for (node, host) in left {
                if case .seen(let answer) = await facts.look(at: probe, on: host.name), answer.reachesService == true {
                    left[node] = nil
                }
            }
            return left.isEmpty ? nil : "trying a new Service from \(left.keys.sorted().prefix(3).listed)"
        }
        _ = try await api.output(of: api.command(Script.testService, with: ["end"]), in: context)
        return left.keys.sorted()
    }
}

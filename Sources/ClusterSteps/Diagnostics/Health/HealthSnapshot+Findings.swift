import ClusterModel

extension HealthSnapshot {
    /// While etcd has an alarm, it takes no writes, so leases expire and Nodes go stale whatever a run does.
    private static let inNeedOfWrites: [HealthPart] = [
        .scheduler, .controllerManager, .node, .nodeCondition, .capacity, .systemPods, .pendingPods, .podNetwork,
    ]

    init(_ health: ClusterHealth, asked: Set<HostName>, silences: Silences) {
        let found = health.findings.filter { finding in
            let isOfUnaskedHost = finding.part == .host && finding.host.map(asked.contains) == false
            return finding.severity != .slow && !isOfUnaskedHost
        }
        let starting = (health.kubernetes?.starting ?? []).filter { silences.reason(for: $0) == nil }
        let causes = HealthCause.all(of: found)
        let ordered = causes.flatMap(\.cause.findings) + causes.flatMap { $0.effects.flatMap(\.findings) }

        let failedHosts = found.filter { Self.foundations.contains($0.part) }.compactMap(\.host)
        // A broken Deployment stays broken when a drain moves its pod to another node.
        let ofPods = causes.filter { !Self.foundations.contains($0.cause.findings[0].part) }.flatMap(\.findings)
        let moving = (ofPods + starting).filter(\.movesWithPods).map(\.name.onAnyHost)
        // If the node is at fault, every pod that a drain sends there fails too; if the pod is, it fails on its next node.
        let sandboxes = (found + starting).filter { $0.part == .podNetwork }.flatMap { finding in
            [FindingName(.podNetwork, on: finding.host), finding.name.onAnyHost]
        }
        let unchecked = health.observations.flatMap(\.unchecked) + (health.kubernetes?.unchecked ?? [])
        let stale = found.contains(where: \.isAlarm) ? Self.inNeedOfWrites.map { FindingName($0) } : []
        self.init(
            findings: ordered.map { Finding($0.name, $0.state, $0.what) }
                + starting.map { Finding($0.name, .starting, $0.what) },
            unverified: (failedHosts.map { FindingName(nil, on: $0) } + moving + sandboxes + unchecked + stale).uniqued
        )
        outages = health.outages
        unread = health.kubernetes?.unread ?? []
        if outages.isEmpty, !health.isSeenToWork { outages.append("no API server is seen to serve") }
        isDNSSilent = health.kubernetes?.dns.worked == 0 && found.contains { $0.part == .dns }
        nodes = health.kubernetes?.nodes?.total ?? 0
    }
}

extension HealthFinding {
    fileprivate var name: FindingName { FindingName(part, subject: subject, on: host) }

    fileprivate var isAlarm: Bool { part == .etcdMembers && subject == Suspect.alarmSubject }

    fileprivate var state: HealthSnapshot.Finding.State {
        if part == .unseen { return .unknown }
        // `health` rates these as wrong because all processes run, but clients, writes or pods already fail.
        return severity == .down || isAlarm || part == .vip || part == .nodeCondition ? .down : .warning
    }
}

extension HostObservation {
    /// The parts of this host that could not be checked.
    fileprivate var unchecked: [FindingName] {
        guard failure == nil else { return [FindingName(nil, on: host.name)] }
        var parts: [HealthPart] = etcd?.couldNotLook == true ? [.etcd, .etcdLeader] : []
        if isUnseen(.api) { parts.append(.apiServer) }
        if isUnseen(.balancer) { parts.append(.balancer) }
        return parts.map { FindingName($0, on: host.name) }
    }
}

extension KubernetesObservation {
    /// The parts that could not be checked, because the API or a host did not answer, or a host has no kubelet.
    func unchecked(in cluster: Cluster) -> [FindingName] {
        var parts: [HealthPart] = []
        if nodes == nil { parts += [.node, .nodeCondition, .capacity, .scheduler, .controllerManager] }
        if pods == nil { parts += [.systemPods, .restarts, .pendingPods, .podNetwork] }
        if services == nil { parts += [.dns, .service, .webhook, .aggregatedAPI] }
        let ofHosts = cluster.nodes.flatMap { host in
            // The Node and the pods of a reinstalled host look ready until Kubernetes misses its kubelet.
            if hosts[host.name]?.hasNoKubelet == true { return [FindingName(nil, on: host.name)] }
            let ofUnits: [HealthPart] = [.runtime, .kubelet, .scheduler, .controllerManager]
            let ofProbe: [HealthPart] = [.dns, .service]
            let parts = (hosts[host.name] == nil ? ofUnits : []) + (probes[host.name] == nil ? ofProbe : [])
            return parts.map { FindingName($0, on: host.name) }
        }
        return parts.map { FindingName($0) } + ofHosts
    }
}

import ClusterModel

/// Which findings a run answers for, as a pure function of its plan and of the health before it.
struct HealthRules {
    let plan: Plan
    let before: HealthSnapshot
    let excused: Set<FindingName>

    /// What worked before the run and does not work now, except on nodes that fail by themselves.
    func damage(in now: HealthSnapshot) -> [HealthSnapshot.Finding] {
        let worse = now.findings(newSince: before, ignoring: excused).filter { $0.state != .warning }
        guard !worse.isEmpty else { return [] }
        let bystanders = lostWorkers(in: worse).union(foreignNodes(in: worse, of: now.nodes)).union(plan.without ?? [])
        return worse.filter { $0.name.host.map(bystanders.contains) != true }
    }

    private func failedHosts(in findings: [HealthSnapshot.Finding]) -> Set<HostName> {
        Set(findings.filter { $0.isAbout(HealthSnapshot.foundations) }.compactMap(\.name.host))
    }

    /// Failed workers that the plan has no steps for; none if most workers have failed, as after a wrong change of a load balancer.
    private func lostWorkers(in worse: [HealthSnapshot.Finding]) -> Set<HostName> {
        let workers = Set(plan.cluster.hosts.filter { $0.roles == [.worker] }.map(\.name))
        let failed = failedHosts(in: worse).intersection(workers)
        return failed.count * 2 > workers.count ? [] : failed.subtracting(plan.steps.map(\.host))
    }

    /// The nodes that are in no inventory; none if most of them, and at least three, have failed together.
    private func foreignNodes(in worse: [HealthSnapshot.Finding], of nodes: Int) -> Set<HostName> {
        let foreign = Set(worse.compactMap(\.name.host)).subtracting(plan.cluster.hosts.map(\.name))
        // A restore brings back the Nodes of hosts that have left the cluster since the backup.
        if plan.steps.contains(where: { $0.outage == true }) { return foreign }
        let failed = failedHosts(in: worse).intersection(foreign).count
        return failed >= 3 && failed * 2 > nodes - plan.cluster.nodes.count ? [] : foreign
    }

    /// What a recovery must not leave behind, even if it was so before.
    func unrepaired(in now: HealthSnapshot, on repaired: Set<HostName>) -> [HealthSnapshot.Finding] {
        let vital = HealthSnapshot.foundations.union(HealthSnapshot.controlPlane)
        let masters = Set(plan.cluster.hosts(in: .master).map(\.name))
        let earlier = Set(before.findings.map(\.name))
        let ofHosts = now.findings.filter { finding in
            guard finding.state != .warning, let host = finding.name.host, repaired.contains(host) else { return false }
            if finding.isAbout(vital) { return true }
            // The pods of kube-proxy and of the network plugin count by their effect. Other pods may have failed before the outage.
            guard masters.contains(host), !earlier.contains(finding.name) else { return false }
            return finding.isAbout([.podNetwork, .service, .unseen])
        }
        var ofCluster = now.outages.map { HealthSnapshot.Finding(FindingName(nil), .down, $0) }
        // Without these lists, an outage of the schedulers or of DNS would not show.
        if now.outages.isEmpty, [.node, .service].contains(where: { now.unverified.contains(FindingName($0)) }) {
            ofCluster = now.findings.filter { $0.state == .unknown }
        }
        return (ofCluster + ofHosts).filter { !$0.name.isCovered(by: excused) }
    }
}

extension HealthSnapshot {
    /// Whether a run on this cluster can only be a repair.
    var isBroken: Bool { !outages.isEmpty || findings.contains { $0.state == .down && $0.isAbout(Self.controlPlane) } }

    /// The hosts whose runtime, kubelet or Node has failed.
    ///
    /// A host that only does not answer over SSH may still run its pods.
    var failedNodes: Set<HostName> {
        let failed = unverified.filter { $0.part == nil }.compactMap(\.host)
        let unreachable = findings.filter { $0.isAbout([.host]) }.compactMap(\.name.host)
        return Set(failed).subtracting(unreachable)
    }

    var hasNoAPI: Bool { [.node, .systemPods, .service].allSatisfy { unverified.contains(FindingName($0)) } }
}

extension HealthSnapshot.Finding {
    func isAbout(_ parts: Set<HealthPart>) -> Bool { name.part.map(parts.contains) ?? false }
}

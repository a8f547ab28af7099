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
        let own = Set(plan.cluster.hosts.map(\.name)).subtracting(plan.without ?? []).subtracting(
            lostBystanders(in: worse)
        )
        return worse.filter { $0.name.host.map(own.contains) ?? true }
    }

    /// Failed workers that the plan has no steps for; none if most workers have failed, as after a wrong change of a load balancer.
    private func lostBystanders(in worse: [HealthSnapshot.Finding]) -> Set<HostName> {
        let workers = Set(plan.cluster.hosts.filter { $0.roles == [.worker] }.map(\.name))
        let failed = workers.intersection(
            worse.filter { $0.isAbout(HealthSnapshot.foundations) }.compactMap(\.name.host)
        )
        return failed.count * 2 > workers.count ? [] : failed.subtracting(plan.steps.map(\.host))
    }

    /// What a recovery must not leave behind, even if it was so before.
    func unrepaired(in now: HealthSnapshot, on repaired: Set<HostName>) -> [HealthSnapshot.Finding] {
        let vital = HealthSnapshot.foundations.union(HealthSnapshot.controlPlane)
        let earlier = Set(before.findings.map(\.name))
        let ofHosts = now.findings.filter { finding in
            guard finding.state != .warning, finding.name.host.map(repaired.contains) == true else { return false }
            // One application's own mistake can also keep its pod from getting a sandbox.
            return finding.isAbout(vital) || finding.isAbout([.podNetwork]) && !earlier.contains(finding.name)
        }
        let outages = now.outages.map { HealthSnapshot.Finding(FindingName(nil), .down, $0) }
        let unread = now.unread.map {
            HealthSnapshot.Finding(FindingName(.unseen), .unknown, "cannot be checked: \($0)")
        }
        return (outages + ofHosts + unread).filter { !$0.name.isCovered(by: excused) }
    }
}

extension HealthSnapshot {
    /// Whether a run on this cluster can only be a repair.
    var isBroken: Bool { !outages.isEmpty || findings.contains { $0.state == .down && $0.isAbout(Self.controlPlane) } }

    var hasNoAPI: Bool { [.node, .systemPods, .service].allSatisfy { unverified.contains(FindingName($0)) } }
}

extension HealthSnapshot.Finding {
    func isAbout(_ parts: Set<HealthPart>) -> Bool { name.part.map(parts.contains) ?? false }
}

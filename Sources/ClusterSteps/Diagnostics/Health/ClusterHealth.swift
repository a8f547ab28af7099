package import ClusterModel
package import RunEngine

/// Which failures a cluster can survive now, computed only from the observations of its hosts.
///
/// Only parts that were seen to work count as spare. Only parts that were seen to fail, or that do not answer, count towards an
/// outage. If the masters run etcd, a master is spare only if an etcd member is spare too.
package struct ClusterHealth: Sendable {
    package enum Verdict: String, Sendable, Codable, CaseIterable {
        /// Everything is up.
        case well
        /// The cluster works, but something is down or wrong.
        case degraded
        /// The cluster is down: no quorum, no reachable ready API server, no scheduler or controller manager, no node for pods, or no DNS.
        case down
        /// No host answered, so nothing is known.
        case unknown
    }

    package let cluster: Cluster
    package let observations: [HostObservation]
    package let etcd: EtcdHealth
    /// Why the cluster does not serve; empty unless the verdict is `down`.
    package let outages: [String]
    /// All findings except those that the inventory silences.
    package let findings: [HealthFinding]
    /// The silenced findings, with the operator's reason.
    package let silenced: [(finding: HealthFinding, reason: String)]
    /// Nil if only hosts, etcd, API servers and load balancers were checked.
    package let kubernetes: KubernetesHealth?
    /// Never a part of the verdict; nil if they were not asked for, or could not be read.
    package var applications: ApplicationCount?
    /// Nil if the backups on the admin machine cannot be read.
    package let backup: BackupAge?
    /// Masters with an API server that is ready.
    package let readyMasters: [HostName]
    /// Load balancers that forward, and would hold the VIP if they had to.
    package let servingBalancers: [HostName]
    package let vipHolders: [HostName]
    /// False if a member, an API server or a load balancer could not be checked, so that more may be up than is counted.
    package let isMarginKnown: Bool
    /// Whether an API server was seen to serve, which is more than having seen no outage.
    package let isSeenToWork: Bool
    private let isServedFromAfar: Bool?

    /// Checks hosts, etcd, API servers and load balancers; callers should prefetch `facts`.
    static func read(_ facts: any FactReader, depth: HealthDepth = .full) async -> ClusterHealth {
        var observations: [HostObservation] = []
        for host in facts.cluster.hosts { observations.append(await HostObservation(of: host, facts, depth: depth)) }
        let onlyFromMasters = ClusterHealth(facts.cluster, observations)
        let hasNoWitness = onlyFromMasters.readyMasters.isEmpty && observations.vipAnswers == nil
        guard hasNoWitness || observations.isVIPSilent else { return onlyFromMasters }
        return ClusterHealth(facts.cluster, observations, isServedFromAfar: await VIPFromAfar.isServed(facts))
    }

    /// Checks the whole cluster; without `means`, the findings name no repair.
    package static func read(
        _ named: Cluster,
        _ cache: FactCache,
        depth: HealthDepth = .full,
        backup: BackupAge?,
        means: RepairMeans?,
        silences: Silences
    ) async -> ClusterHealth {
        await HealthQuestions.readAhead(named, cache, depth: depth)
        var cluster = await named.placingEtcd(by: cache)
        if depth == .full { cluster = await cluster.findingFront(cache) }
        await cache.prefetch(HostObservation.facts(in: cluster, depth: depth))
        let below = await read(cache.reader(of: cluster), depth: depth)
        async let applications = countApplications(
            through: means == nil ? nil : below.readyMasters.first,
            cache.reader(of: below.cluster)
        )
        let above = await KubernetesObservation(
            of: below.observations.filter { $0.failure == nil }.map(\.host),
            readyMasters: below.readyMasters.compactMap(cluster.host),
            cache,
            in: cluster,
            depth: depth
        )
        let damage =
            means == nil
            ? nil : await DamageObservation(after: below.observations, nodes: above.nodes, cache, in: cluster)
        var health = ClusterHealth(
            cluster,
            below.observations,
            isServedFromAfar: below.isServedFromAfar,
            above: above,
            damage: damage,
            backup: backup,
            means: means ?? RepairMeans(),
            silences: silences
        )
        health.applications = await applications
        return health
    }

    private static func countApplications(through name: HostName?, _ facts: any FactReader) async -> ApplicationCount? {
        guard let master = name.flatMap(facts.cluster.host) else { return nil }
        let list = ClusterWorkloads(KubernetesAPI(on: master, in: facts.cluster))
        guard case .seen(let workloads) = await facts.look(at: list, on: master.name) else { return nil }
        return ApplicationCount(workloads)
    }

    /// Evaluates the observations of all hosts of the cluster, given in the cluster's order.
    ///
    /// `isServedFromAfar` says whether another host reaches the API through the VIP, when no master does. If the host
    /// does and no master could try, masters and members that do not answer count as unreachable from here, not as lost.
    init(
        _ cluster: Cluster,
        _ observations: [HostObservation],
        isServedFromAfar: Bool? = nil,
        above: KubernetesObservation? = nil,
        damage: DamageObservation? = nil,
        backup: BackupAge? = nil,
        means: RepairMeans = RepairMeans(),
        silences: Silences = Silences()
    ) {
        let isServedUnseen = isServedFromAfar == true && observations.vipAnswers == nil
        // Some external load balancers do not serve their own backends, so another host must confirm what the masters say.
        let hasOnlyMasters = cluster.hosts(in: .loadBalancer).isEmpty && cluster.hosts(in: .worker).isEmpty
        let isVIPDead = observations.isVIPSilent && (isServedFromAfar == false || hasOnlyMasters)
        func isOutOfSight(_ seen: HostObservation) -> Bool { seen.isClosed || isServedUnseen && seen.failure != nil }
        self.cluster = cluster
        self.observations = observations
        self.isServedFromAfar = isServedFromAfar
        self.backup = backup
        let inner = EtcdHealth(
            observations.filter { HostObservation.runsEtcd($0.host, in: cluster) }.map { seen in
                var silent = EtcdStatus.Value()
                silent.problem = seen.failure?.event ?? "not known"
                if isOutOfSight(seen) { silent.couldNotLook = true }
                return (seen.host.name, seen.etcd ?? silent)
            }
        )
        etcd = inner
        let served = ServedCluster(by: observations.compactMap(\.api))
        readyMasters = observations.filter { seen in seen.api.map { served.problem(of: $0) == nil } ?? false }
            .map(\.host.name)
        servingBalancers = observations.filter {
            $0.host.has(.loadBalancer) && $0.servingProblems(in: cluster).isEmpty
        }
        .map(\.host.name)
        let vip = cluster.vip.flatMap { IPAddress($0) }
        vipHolders = observations.filter { seen in vip.map { seen.addresses?.holds($0) != nil } ?? false }.map(
            \.host.name
        )
        var ofHosts = HealthFindings(cluster, observations, inner)
        ofHosts.checkVIP(vipHolders, observations, isDead: isVIPDead)
        ofHosts.checkFailover(observations)
        kubernetes = above.map { [readyMasters] in
            KubernetesHealth(cluster, observations, $0, readyMasters: readyMasters)
        }
        let choice = damage.map { damage in
            RepairChoice(
                cluster: cluster,
                observations: observations,
                damage: damage,
                means: means,
                nodes: above?.nodes,
                cannotRebuild: backup?.cannotRebuild,
                isServedFromAfar: isServedUnseen
            )
        }
        let seen = ofHosts.all + (kubernetes?.findings ?? []) + (backup?.findings ?? [])
        let all = (choice?.repairs ?? []).reduce(seen) { $1.applied(to: $0) }
        findings = all.filter { silences.reason(for: $0) == nil }
        silenced = all.compactMap { finding in silences.reason(for: finding).map { (finding, $0) } }
        let isAnyAPIUnseen = observations.contains { $0.host.has(.master) && (isOutOfSight($0) || $0.isUnseen(.api)) }
        let isAnyBalancerUnseen = observations.contains { $0.host.has(.loadBalancer) && $0.isUnseen(.balancer) }
        isMarginKnown = inner.unasked.isEmpty && !isAnyAPIUnseen && !isAnyBalancerUnseen && kubernetes?.isWhole != false
        // If the API servers cannot be checked directly, the answer through the VIP counts for them.
        let isServedThroughVIP = observations.vipAnswers.map { $0.problem == nil } ?? isServedFromAfar
        isSeenToWork = !readyMasters.isEmpty || isServedThroughVIP == true
        outages =
            Self.outages(
                cluster,
                observations,
                inner,
                mayServeAPI: !readyMasters.isEmpty || isAnyAPIUnseen && isServedThroughVIP != false,
                serving: servingBalancers,
                holders: vipHolders
            ) + findings.compactMap(\.outage).uniqued
    }

    package var down: [HealthFinding] { findings.filter { $0.severity == .down } }
    package var wrong: [HealthFinding] { findings.filter { $0.severity == .wrong } }
    package var slow: [HealthFinding] { findings.filter { $0.severity == .slow } }
    package var causes: [HealthCause] { HealthCause.all(of: findings) }

    /// The single points of failure: what depends on one host although the cluster has others.
    package var singlePoints: [Reliance] {
        guard outages.isEmpty, isMarginKnown else { return [] }
        return (kubernetes?.reliances ?? []).filter { reliance in
            let peers = reliance.needsMasters(of: cluster) ? cluster.hosts(in: .master) : cluster.nodes
            return reliance.hosts.count == 1 && peers.count > 1
        }
    }

    package var certificates: CertificateExpiry? {
        .first(of: observations.compactMap { seen in seen.certificates.map { (seen.host, $0) } }, cluster.paths)
    }

    /// Whether an API server is known to answer through the VIP.
    package var isVIPAnswering: Bool { observations.isVIPAnswering }

    package var verdict: Verdict {
        guard observations.contains(where: { $0.failure == nil }) else { return .unknown }
        if !outages.isEmpty { return .down }
        return down.isEmpty && wrong.isEmpty ? .well : .degraded
    }

    /// How many more members can fail now before the cluster stops serving, if nothing else fails.
    package var spareMembers: Int { outages.isEmpty && etcd.refusals.isEmpty ? max(0, etcd.spare) : 0 }

    package var spareMasters: Int {
        guard outages.isEmpty, verdict != .unknown, kubernetes?.isWhole != false else { return 0 }
        let carriers = (kubernetes?.reliances ?? []).filter { $0.needsMasters(of: cluster) }.map(\.hosts.count)
        let others = max(0, ((carriers + [readyMasters.count]).min() ?? 0) - 1)
        return cluster.etcdHosts.contains { $0.has(.master) } ? min(others, spareMembers) : others
    }

    /// Nil if the inventory has no load balancers.
    package var spareBalancers: Int? {
        guard !cluster.hosts(in: .loadBalancer).isEmpty else { return nil }
        return outages.isEmpty ? max(0, servingBalancers.count - 1) : 0
    }

    /// The exit code of `health`: 0 if healthy, 13 if degraded, 4 if down; errors in reaching hosts count too, as in every command.
    package var exitCode: ExitCode {
        let failures = observations.compactMap { $0.failure?.code }
        switch verdict {
        case .well: return .done
        case .unknown: return ExitCode.mostSevere(failures)
        case .down: return failures.contains(.security) ? .security : .refused
        // A sudo refusal has exit code 4, which here would mean that the cluster is down; and a slow host is one more finding.
        case .degraded: return ExitCode.mostSevere(failures.filter { $0 != .refused && $0 != .deadline } + [.partial])
        }
    }

    private static func outages(
        _ cluster: Cluster,
        _ observations: [HostObservation],
        _ etcd: EtcdHealth,
        mayServeAPI: Bool,
        serving: [HostName],
        holders: [HostName]
    ) -> [String] {
        // If no host answered, report no outage.
        guard observations.contains(where: { $0.failure == nil }) else { return [] }
        var found: [String] = []
        let away = observations.count { seen in
            let isCounted = etcd.unasked.contains { $0.host == seen.host.name }
            return seen.failure != nil && HostObservation.runsEtcd(seen.host, in: cluster) && !isCounted
        }
        let mayHaveQuorum = Quorum.holds(healthy: etcd.healthyVoters + etcd.unasked.count, of: etcd.voters)
        if !mayHaveQuorum, !etcd.hasQuorum(outOfSight: away + etcd.unasked.count) {
            found.append(
                "etcd has no quorum (\(etcd.healthyVoters) of \(etcd.voters) members healthy, "
                    + "\(Quorum.needed(voters: etcd.voters)) needed)"
            )
        }
        if !mayServeAPI, !cluster.hosts(in: .master).isEmpty { found.append("no API server is ready") }
        let balancers = observations.filter { $0.host.has(.loadBalancer) }
        guard !balancers.isEmpty, !observations.isVIPAnswering else { return found }
        if serving.isEmpty, balancers.allSatisfy({ $0.failure == nil && !$0.isUnseen(.balancer) }) {
            found.append("no load balancer serves")
        } else if let vip = cluster.vip, holders.isEmpty, observations.areAllAddressesSeen {
            found.append("no host holds the VIP \(vip)")
        }
        return found
    }
}

extension EtcdHealth {
    /// Whether etcd has quorum.
    ///
    /// Either enough members are healthy, or one member lists the members, which needs quorum, and enough other members are merely
    /// unreachable from here to make up that quorum.
    func hasQuorum(outOfSight: Int) -> Bool {
        if Quorum.holds(healthy: healthyVoters, of: voters) { return true }
        return healthy.contains { !$0.status.members.isEmpty }
            && Quorum.holds(healthy: healthyVoters + outOfSight, of: voters)
    }
}

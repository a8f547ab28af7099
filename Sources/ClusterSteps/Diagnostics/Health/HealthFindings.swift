import ClusterModel

/// Collects what is down or wrong, host by host; a host that does not answer is reported once, not once for each of its parts.
struct HealthFindings {
    private let cluster: Cluster
    private(set) var all: [HealthFinding] = []
    /// The percentage of the quota from which to warn, so that the operator can act before etcd refuses writes.
    private static let quotaWarning = 80
    private static let maintenance = "rollbook plan etcd-maintenance"

    init(_ cluster: Cluster, _ observations: [HostObservation], _ etcd: EtcdHealth) {
        self.cluster = cluster
        let served = ServedCluster(by: observations.compactMap(\.api))
        // Without quorum, the lost members explain all other findings.
        let lost = Quorum.holds(healthy: etcd.healthyVoters, of: etcd.voters) ? [] : lostMembers
        for seen in observations {
            let host = seen.host.name
            if let failure = seen.failure {
                let next = failure.next ?? "ssh \(seen.host.ssh.address), or look at its console"
                let silent = HealthFinding(.down, .host, on: host, "does not answer: \(failure.event)", next: next)
                all.append(seen.isClosed ? .unseen(on: host, failure.event, next: failure.next) : silent)
                continue
            }
            if let status = seen.etcd { check(status, on: host, lost: lost) }
            if let api = seen.api, let problem = served.problem(of: api) {
                let next = Diagnosis.log(of: "kube-apiserver", on: host)
                let finding = HealthFinding(.down, .apiServer, on: host, "API server: \(problem)", next: next)
                all.append(finding.explained(by: .etcd, .etcdLeader, .runtime, .kubelet).explained(by: lost))
            }
            if let certificates = seen.certificates,
                let (what, next) = RenewalOutlook.finding(certificates, cluster.paths, isMaster: seen.host.has(.master))
            {
                all.append(HealthFinding(.wrong, .certificates, on: host, what, next: next))
            }
            checkBalancer(seen)
            for part in HostObservation.Part.allCases {
                if let why = seen.unseen[part] { all.append(.unseen(on: host, "\(part.rawValue): \(why)")) }
            }
        }
        checkMembers(etcd)
    }

    private var lostMembers: [HealthFinding.Suspect] {
        cluster.etcdHosts.flatMap { [HealthFinding.Suspect(.host, on: $0.name), .init(.etcd, on: $0.name)] }
    }

    private mutating func check(_ status: EtcdStatus.Value, on host: HostName, lost: [HealthFinding.Suspect]) {
        let ofUnit = cluster.topology == .stacked ? "" : "; for a unit: journalctl -e -u etcd"
        let log = Diagnosis.log(of: "etcd", on: host) + ofUnit
        let problem = status.problem ?? status.errors.first
        if status.couldNotLook == true {
            all.append(.unseen(on: host, "etcd: \(status.problem ?? "no reason is known")"))
        } else if status.answers, status.leader == 0 {
            let what = "etcd: \(problem ?? "it has no leader")"
            all.append(
                HealthFinding(.down, .etcdLeader, on: host, what, next: Diagnosis.etcdMembers).explained(by: lost)
            )
        } else if let problem {
            let finding = HealthFinding(.down, .etcd, on: host, "etcd: \(problem)", next: log)
            all.append(status.answers ? finding.explained(by: .etcdSpace) : finding.explained(by: .runtime, .kubelet))
        }
        let space = EtcdSpace(status)
        if status.answers, space.quotaPercent >= Self.quotaWarning {
            all.append(
                HealthFinding(.wrong, .etcdSpace, on: host, "etcd's database: \(space.text)", next: Self.maintenance)
            )
        }
    }

    /// Checks what the members report about each other; a problem of one host is reported with that host.
    private mutating func checkMembers(_ etcd: EtcdHealth) {
        for problem in etcd.refusals + etcd.degradations where !problem.isOutage && problem.unhealthyHost == nil {
            switch problem {
            case .couldNotLook: continue
            case .alarm(let alarm):
                let next = alarm.isOutOfSpace ? Self.maintenance : Diagnosis.etcdMembers
                let finding = HealthFinding(.wrong, .etcdMembers, problem.description, next: next)
                all.append(finding.about(HealthFinding.Suspect.alarmSubject))
            default: all.append(HealthFinding(.wrong, .etcdMembers, problem.description, next: Diagnosis.etcdMembers))
            }
        }
        for member in etcd.members where member.isLearner {
            let what = "member \(member.name.isEmpty ? member.hexID : member.name) is still a learner"
            all.append(HealthFinding(.wrong, .etcdMembers, what, next: Diagnosis.etcdMembers))
        }
    }

    private mutating func checkBalancer(_ seen: HostObservation) {
        let host = seen.host.name
        let problems = seen.isUnseen(.balancer) ? [] : seen.servingProblems(in: cluster)
        all += problems.map { HealthFinding(.down, .balancer, on: host, $0, next: Diagnosis.loadBalancers) }
        all += seen.balancerRemarks(in: cluster).map {
            HealthFinding(.wrong, .balancerSetup, on: host, $0, next: Diagnosis.loadBalancers)
        }
    }

    /// A VIP that answers needs no holder among the hosts: another device may have it, or all masters may have it on loopback (BGP).
    mutating func checkVIP(_ holders: [HostName], _ observations: [HostObservation], isDead: Bool) {
        guard let vip = cluster.vip else { return checkEndpoint(observations, isDead: isDead) }
        let balancers = cluster.hosts(in: .loadBalancer).map(\.name)
        let suspects = balancers.flatMap { [HealthFinding.Suspect(.balancer, on: $0), .init(.host, on: $0)] }
        func note(_ what: String, isEffect: Bool = true) {
            all.append(HealthFinding(.wrong, .vip, what, next: Diagnosis.vip).explained(by: isEffect ? suspects : []))
        }
        let answers = observations.vipAnswers
        if holders.count > 1 {
            note("the VIP \(vip) is on \(holders.map(\.text).joined(separator: " and on ")) at once", isEffect: false)
        }
        if isDead, let problem = answers?.problem {
            let outage = "no API server answers through the VIP \(vip)"
            let finding = HealthFinding(.down, .vip, "\(outage): \(problem)", next: Diagnosis.vip)
            all.append(finding.explained(by: suspects).asOutage(outage))
        } else if let answers, observations.contains(where: { $0.api?.isReady == true }) {
            if let problem = answers.problem { note("the VIP \(vip) answers other hosts, but no master: \(problem)") }
        } else if holders.isEmpty, observations.areAllAddressesSeen {
            note("no host holds the VIP \(vip)")
        } else if holders.isEmpty, observations.contains(where: { $0.failure == nil }) {
            note("no host that answered holds the VIP \(vip)")
        }
    }

    private mutating func checkEndpoint(_ observations: [HostObservation], isDead: Bool) {
        guard let endpoint = cluster.endpoint, observations.isVIPSilent, let problem = observations.vipAnswers?.problem
        else { return }
        let next = "check the DNS record of \(endpoint.hostOfURL), and the load balancer behind it"
        if isDead {
            let outage = "no API server answers through \(endpoint)"
            all.append(HealthFinding(.down, .vip, "\(outage): \(problem)", next: next).asOutage(outage))
        } else {
            all.append(HealthFinding(.wrong, .vip, "no master reaches the API at \(endpoint): \(problem)", next: next))
        }
    }

    /// Reports a VIP that would not move, and health checks that would make a failover slow.
    mutating func checkFailover(_ observations: [HostObservation]) {
        let instances = observations.compactMap { seen in
            seen.balancer?.vrrp.instance(of: cluster.vip ?? "").map { (seen.host, $0) }
        }
        // keepalived that balances with IPVS has no proxy to check.
        let proxies = observations.filter { $0.balancer?.proxyUnit?.state.isActive == true }.map(\.host)
        all += instances.filter { proxies.contains($0.0) }.flatMap { host, instance in
            FailoverReview(host, instance, peers: instances.filter { $0.0 != host }).faults.map {
                HealthFinding(.wrong, .failover, on: host.name, $0, next: FailoverReview.remedy)
            }
        }
        all += VIPCarriers(cluster, observations)?.findings ?? []
        let slow =
            instances.map { ($0, $1.slowness) }
            + observations.map { ($0.host, $0.balancer?.backends.slowness(for: cluster)) }
        all += slow.compactMap { host, text in
            text.map { HealthFinding(.slow, .failover, on: host.name, $0, next: FailoverReview.remedy) }
        }
    }
}

extension HealthFinding {
    /// A finding for a part that could not be checked, which does not count as down.
    static func unseen(on host: HostName, _ why: String, next: String? = nil) -> Self {
        let next = next ?? "rollbook plan preflight --on \(host)"
        return Self(.wrong, .unseen, on: host, "cannot be determined: \(why)", next: next)
    }
}

extension [HostObservation] {
    /// What the masters get through the VIP: a good answer if any master gets one; nil if no master could check.
    var vipAnswers: VIPReadiness.Value? {
        let told = compactMap(\.vip)
        return told.first { $0.problem == nil } ?? told.first
    }

    var areAllAddressesSeen: Bool { allSatisfy { $0.failure == nil && !$0.isUnseen(.addresses) } }

    var isVIPAnswering: Bool { vipAnswers.map { $0.problem == nil } ?? false }

    /// Whether an API server is ready, and no master reaches one through the VIP.
    var isVIPSilent: Bool { vipAnswers?.problem != nil && contains { $0.api?.isReady == true } }
}

extension HostObservation {
    /// Why a load balancer does not serve now, or would not hold the VIP; empty for a healthy load balancer and for other hosts.
    func servingProblems(in cluster: Cluster) -> [String] {
        guard host.has(.loadBalancer), failure == nil else { return failure.map { [$0.event] } ?? [] }
        guard let balancer else { return ["its load balancer could not be checked"] }
        return balancer.servingProblems(on: host, in: cluster)
    }

    /// Warns of masters that a load balancer omits, and of anything that would keep it from starting again.
    func balancerRemarks(in cluster: Cluster) -> [String] {
        guard let balancer else { return [] }
        var found: [String] = []
        if let (program, route) = balancer.route(of: cluster), !route.unservedMasters.isEmpty {
            found.append("\(program) sends no clients to \(route.unservedMasters.map(\.name.text).listed)")
        }
        for unit in balancer.units where unit.isConfigured && (unit.program != .keepalived || cluster.vip != nil) {
            if unit.state.isActive, !unit.state.isEnabled {
                found.append("\(unit.program.rawValue) would not start at the next boot")
            }
            if let verdict = unit.verdict, unit.refusesConfiguration {
                found.append(
                    "\(unit.program.rawValue) refuses its configuration: \(verdict.said.last ?? "code \(verdict.exitCode)")"
                )
            }
        }
        return found
    }
}

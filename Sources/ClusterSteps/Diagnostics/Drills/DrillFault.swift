import ClusterModel
import RunEngine

/// `drill.fault`: makes one component fail for a while, and measures what clients notice.
///
/// The host sets a timer that ends the fault before it starts the fault, and another master measures. So neither host needs the
/// admin machine, and a resumed step collects the result without causing the fault again.
struct DrillFault: ConsequentialStep {
    static let kind = "drill.fault"
    static let summary = "Make one part of the cluster fail for a while, and measure what clients notice"
    static let stepClass = StepClass.idempotent
    var notice: String? { "requests fail for as long as the failover takes: the faults are real" }
    var traits: StepTraits { StepTraits(Self.stepClass, isDisruptive: true) }

    @Parameter("the component that fails") var fault: Fault
    @Parameter("the faults to drill; empty for all") var only: [String] = []
    @Parameter("the master or etcd host to drill (default: etcd's leader)") var host = ""
    @Parameter("how long the fault lasts, 5s to 10m") var duration = Duration.seconds(30)

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        let step = try Self(parameters: parameters)
        if let unknown = step.only.first(where: { Fault(rawValue: $0) == nil }) {
            throw OperatorMessage(
                .usage,
                "there is no fault '\(unknown)'",
                next: "one or more of \(Fault.allCases.map(\.rawValue).listed)"
            )
        }
        guard (.seconds(5) ... .minutes(10)).contains(step.duration) else {
            throw OperatorMessage(.usage, at: "duration", "a fault lasts 5s to 10m")
        }
        return parameters
    }

    func facts(on target: StepTarget) -> [FactRequest] { HostObservation.facts(in: target.cluster) }

    func decide(_ reader: any FactReader, on target: StepTarget) async throws -> Decision {
        // Earlier drills change the etcd leader and the VIP holder, so `perform` checks again instead.
        let facts = UnboundFacts(reader)
        guard only.isEmpty || only.contains(fault.rawValue) else { return .noop("this fault was not requested") }
        if !fault.isOfVIP, try await chosen(facts) != target.name { return .noop("another host is drilled") }
        let kubeVIP = await KubeVIPMasters(facts, on: target).pods.first?.pod
        if fault.isOfVIP, try !target.requiredHost.has(.loadBalancer), fault != .holder || kubeVIP?.hasLease != true {
            return .noop("it is no load balancer, and has no kube-vip with a lease")
        }
        if let obstacle = await obstacle(facts, target) {
            throw OperatorMessage.refusal(obstacle, next: "rollbook health")
        }
        let host = try target.requiredHost
        if fault.silencesNode(host), duration > Self.longestSilence {
            throw OperatorMessage.refusal(
                "after about five minutes without its kubelet, the pods of \(host.name) would be evicted",
                next: "--duration \(Self.longestSilence.brief), or less"
            )
        }
        if fault.cutsOff { try await facts.require("nft", on: host.name) }
        if let observer = Drill.observer(of: target) { try await facts.require("python3", on: observer.name) }
        var condition = ""
        if fault.isOfVIP, try await !facts.holdsVIP(target.name).get() {
            condition = "only if it holds the VIP by then: "
        }
        let summary =
            "\(condition)\(fault.action); it heals itself after \(duration.brief). Clients notice: \(fault.effect(behind: kubeVIP))"
        let remarks = [Drill.blindSpot(of: fault, on: target), kubeVIP.flatMap { slowness(of: $0, in: facts.cluster) }]
        let warnings = try await bystanders(on: host, facts) + remarks.compactMap(\.self)
        let recovery = ["afterwards, \(StaticPodRestart.endOfBlockingAPIServer)"] + StaticPodRestart.recoveryOfAPIServer
        let commands = fault == .etcd ? recovery : []
        return .change([PlannedChange(summary, commands: commands)] + warnings.map { PlannedChange($0) })
    }

    private static let longestSilence = Duration.minutes(4)

    private func slowness(of kubeVIP: KubeVIP.Pod, in cluster: Cluster) -> String? {
        let budget = Duration.milliseconds((cluster.drills ?? DrillPolicy()).budget)
        guard fault != .kubelet, kubeVIP.hasLease, .seconds(kubeVIP.leaseDuration) > budget else { return nil }
        return
            "warning: kube-vip's lease lasts \(kubeVIP.leaseDuration) s, so a fault of the VIP's holder can miss the budget of \(budget.brief); "
            + "shorten vip_leaseduration, vip_renewdeadline and vip_retryperiod, or set drills: in the inventory"
    }

    /// The other effects of the fault, which the drill's clients do not measure.
    private func bystanders(on host: Host, _ facts: any FactReader) async throws -> [String] {
        var found: [String] = []
        if fault.movesVIP(on: host), host.has(.loadBalancer),
            let route = try await facts.balancer(on: host.name).route(of: facts.cluster)?.route
        {
            let sections = route.sections
            let others = sections.indices.filter { !sections[$0].binds.isEmpty && !route.reached.contains($0) }
            if !others.isEmpty { found.append("also affected, and not measured: \(route.names(others))") }
        }
        if fault.cutsOff, fault.silencesNode(host) {
            found.append("its pods are not drained, and lose their connection to their clients and network volumes")
        }
        return found
    }

    private func chosen(_ facts: any FactReader) async throws -> HostName? {
        let masters = facts.cluster.hosts(in: .master)
        let members = facts.cluster.etcdHosts
        guard host.isEmpty || (masters + members).contains(where: { $0.isCalled(host) }) else {
            throw OperatorMessage(.usage, at: "host", "'\(host)' is not a master or an etcd host")
        }
        let name = host.isEmpty ? await EtcdHealth.read(facts).leaderName : host
        let candidates = fault == .etcd ? members : masters
        return (candidates.first { $0.isCalled(name) } ?? candidates.first)?.name
    }

    /// Why this host must not fail now; a failover that is expected to fail may still be drilled.
    private func obstacle(_ facts: any FactReader, _ target: StepTarget) async -> String? {
        guard facts.cluster.vip != nil, !target.otherMasters.isEmpty else {
            return "a drill needs a VIP, and another master to measure from"
        }
        let health = await ClusterHealth.read(facts)
        if let finding = (health.down + health.wrong).first(where: { $0.part != .failover }) {
            return "the cluster is not healthy: \(finding.host?.text ?? "cluster"): \(finding.what)"
        }
        if fault.movesVIP(on: target.host), target.host?.has(.loadBalancer) == true, health.spareBalancers ?? 0 < 1 {
            return "the cluster cannot lose a load balancer"
        }
        let spare = fault == .etcd ? health.spareMembers : health.spareMasters
        let cutsOffMember = fault.cutsOff && facts.cluster.etcdHosts.contains { $0.name == target.name }
        if cutsOffMember, health.spareMembers < 1 { return "the cluster cannot lose an etcd member" }
        if !fault.isOfVIP || fault.cutsOff && target.host?.has(.master) == true, spare < 1 {
            return "the cluster cannot lose a master or an etcd member"
        }
        return nil
    }

    func perform(_ context: StepContext) async throws -> DrillResult? {
        let drill = try Drill(fault, duration, context)
        let policy = context.cluster.drills ?? DrillPolicy()
        if try await drill.age() == nil {
            guard try !context.drills().contains(where: { $0.fault == fault || $0.verdict == .aborted }) else {
                return nil
            }
            if fault.isOfVIP, try await !context.facts.holdsVIP(context.target.name).get() { return nil }
            try await waitUntilHealthy(context)
            try await drill.start()
        }
        try await drill.watch(limit: policy.limit)
        let faultEnded = context.time.uptime
        try await drill.hastenRecovery()
        try await waitUntilHealthy(context)
        let recovery = context.time.uptime - faultEnded
        let course = try await drill.course()
        let earlier = try context.service((any EarlierOutputs).self).outputs(
            of: context.plan.runbook,
            on: context.cluster.id,
            before: context.run
        )
        let result = DrillResult(
            fault,
            on: context.target.name,
            try await drill.finish(),
            policy,
            course: course,
            recovery: recovery,
            earlier: earlier.compactMap { try? $0.decode(DrillResult.self) }
        )
        for line in result.details { context.progress(line) }
        return result
    }

    private func waitUntilHealthy(_ context: StepContext) async throws {
        try await context.wait(within: .minutes(5), failure: "the cluster has not recovered", next: "rollbook health") {
            let facts = await context.freshFacts(
                readingAhead: HostObservation.facts(in: context.cluster) + Balancers.facts(on: context.target)
            )
            for balancer in Balancers.hosts(context.target) {
                let state = try await facts.read(HAProxyServers(context.cluster.paths), on: balancer.name)
                let servers = context.cluster.hosts(in: .master).flatMap { state.servers(of: $0, context.cluster) }
                if let out = servers.first(where: { !$0.isServing }) {
                    return "\(balancer.name) has \(out.path) as \(out.displayName)"
                }
            }
            return await obstacle(facts, context.target)
        }
    }

    func probe(_ context: StepContext) async throws -> Probe<DrillResult?> {
        .notDone(detail: "the host heals itself, and the result is collected again")
    }
}

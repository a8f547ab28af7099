import ClusterModel
import RunEngine

/// `node.ready`: nodes are Ready, their kubelets renew their leases, and pods may be scheduled to them.
///
/// Ready stays true for 50 s after a kubelet dies; the lease shows the failure within 40 s.
struct NodeReadyGate: Gate {
    static let kind = "node.ready"
    static let summary = "Nodes are Ready, renew their leases and are not cordoned by a run; after a batch, its nodes"

    @Parameter("the version that the kubelets must have") var version: KubernetesVersion?
    @Parameter("\(LaterMinors.help); a kubelet that may wait for them need not have the version") var then: [String] =
        []

    func facts(in cluster: Cluster) -> [FactRequest] { KubernetesAPI.facts(in: cluster) }

    func evaluate(_ facts: any FactReader) async throws -> GateVerdict {
        try await evaluate(facts, on: GateOccasion())
    }

    func evaluate(_ facts: any FactReader, on occasion: GateOccasion) async throws -> GateVerdict {
        let batch =
            occasion.batch
            ?? facts.cluster.hosts.filter { !occasion.without.contains($0.name) && !occasion.spares($0) }.map(\.name)
        let hosts = facts.cluster.hosts(named: batch).filter(\.isNode)
        let api = try await KubernetesAPI.chosen(facts, avoiding: batch.count == 1 ? batch.first : nil, orItself: true)
        let seen = try await facts.nodes(of: hosts, api)
        let later = try LaterMinors(then)
        let rebooted = RebootedNodes(try occasion.results(of: RebootedNodes.stepKind))
        var problems: [Obstacle] = []
        var remarks: [String] = []
        for host in hosts {
            guard let node = seen.node(of: host) else {
                problems.append(.notANode(host.name))
                continue
            }
            let wanted = later.leave(kubelet: node.version) ? nil : version
            problems += node.problems(on: host.name, at: seen.clock, version: wanted).map { $0.on(host.name) }
            if let stale = await rebooted.problem(of: node, on: host.name, facts) {
                problems.append(stale.on(host.name))
            }
            if node.isCordoned, node.cordonedBy == nil { remarks.append("\(host.name) was cordoned by an operator") }
        }
        guard problems.isEmpty else {
            return .closed(problems.refusal())
        }
        let at = then.isEmpty ? version.map { " at \($0)" } ?? "" : ""
        return .open(detail: "\(counted(hosts.count, "node")) Ready\(at)", remarks: remarks)
    }
}

extension NodeEntry {
    /// How long a kubelet's lease is valid; the kubelet renews it every 10 s.
    static let leaseSeconds: Int64 = 40

    /// Why the node is not healthy.
    func problems(on host: HostName, at clock: UTCMoment, version wanted: KubernetesVersion?) -> [Obstacle] {
        let kubeletLog = Diagnosis.journal(of: "kubelet", on: host)
        var found: [Obstacle] = []
        if !isReady { found.append(Obstacle("not Ready (\(reason))", next: "kubectl describe node \(name)")) }
        if let wanted, version != wanted {
            found.append(Obstacle("its kubelet is \(kubelet), not \(wanted.tag)", next: kubeletLog))
        }
        if let renewed {
            let age = clock.seconds - renewed.seconds
            if age > Self.leaseSeconds {
                found.append(Obstacle("its kubelet has not renewed its lease for \(age) s", next: kubeletLog))
            }
        } else {
            found.append(Obstacle("its kubelet has no lease", next: kubeletLog))
        }
        if isCordoned, let run = cordonedBy {
            found.append(
                Obstacle("still cordoned by run \(run)", next: "rollbook resume \(run), or kubectl uncordon \(name)")
            )
        }
        return found
    }
}

extension GateOccasion {
    /// Whether gates ignore a host: a worker that the operator excluded, or that the plan has no steps on.
    ///
    /// No other host depends on such a worker. A missing master, etcd member or load balancer reduces redundancy, even if it is excluded.
    func spares(_ host: Host) -> Bool {
        host.roles == [.worker] && (without.contains(host.name) || planned.map { !$0.contains(host.name) } ?? false)
    }
}

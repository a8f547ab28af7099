import ClusterModel

/// The rules on a cluster's layout and size; `AdviceRule.statement` has the text of each rule.
struct DesignAdvice {
    let facts: AdviceFacts

    private var cluster: Cluster { facts.cluster }
    private static let addHosts = "add hosts to the inventory, then: rollbook run node-join"

    private static func outcome(_ read: String, isMet: Bool, next: String) -> Advice.Outcome {
        isMet ? .met(read: read) : .remark(read: read, next: next)
    }

    func masters() throws(OperatorMessage) -> Advice.Outcome {
        let named = cluster.hosts(in: .master)
        // If the inventory has fewer than three masters, it does not matter whether they have joined.
        let count = named.count < 3 ? named.count : try named.compactMap(facts.nodes.get().node).count
        return Self.outcome(counted(count, "master"), isMet: count >= 3, next: Self.addHosts)
    }

    func members() throws(OperatorMessage) -> Advice.Outcome {
        let lists = facts.members.compactMap { try? $0.value.get().members }
        guard let members = lists.first(where: { !$0.isEmpty }) else {
            throw .refusal("no etcd member lists the others")
        }
        let voters = members.count { !$0.isLearner }
        let read = "\(counted(voters, "voting member")), of which \(Quorum.tolerated(voters: voters)) may fail"
        let next =
            cluster.topology == .external
            ? "add or remove a member by hand, and in the inventory"
            : voters > 7 ? "rollbook plan node-remove --host MASTER" : Self.addHosts
        return Self.outcome(read, isMet: [3, 5, 7].contains(voters), next: next)
    }

    func balancers() -> Advice.Outcome {
        let count = cluster.hosts(in: .loadBalancer).count
        if let endpoint = cluster.endpoint { return .met(read: "the API is behind \(endpoint)") }
        if count == 0, let proxy = facts.workerProxy { return .met(read: "each worker has a proxy at \(proxy)") }
        let read = "\(counted(count, "load balancer")) and \(cluster.vip == nil ? "no" : "a") VIP in the inventory"
        // A VIP without load balancers belongs to kube-vip or to an external device.
        let isMet = cluster.hosts(in: .master).count == 1 || cluster.vip != nil && count != 1
        return Self.outcome(
            read,
            isMet: isMet,
            next: "name two loadBalancers and a vip, then: rollbook plan load-balancers-configure"
        )
    }

    func workers() throws(OperatorMessage) -> Advice.Outcome {
        let count = try facts.nodes.get().nodes.count { !$0.isKeptForControlPlane }
        return Self.outcome("\(counted(count, "node")) for applications", isMet: count >= 2, next: Self.addHosts)
    }

    func masterSize() throws(OperatorMessage) -> Advice.Outcome {
        let nodes = try facts.nodes.get().nodes.count
        let (cores, gigabytes) = nodes <= 5 ? (2, 4) : nodes <= 100 ? (4, 16) : nodes <= 500 ? (8, 32) : (16, 64)
        let small = try AdviceFacts.faults(on: facts.hardware) { _, size in
            // The kernel reports less memory than the machine has.
            size.processors < cores || size.memory < gigabytes * 900
                ? "\(counted(size.processors, "core")), \(size.memory) MiB" : nil
        }
        guard let small else {
            return .met(read: "every master has \(cores) cores and \(gigabytes) GB for \(nodes) nodes")
        }
        return .remark(
            read: "\(counted(nodes, "node")); \(small)",
            next:
                "give them \(cores) cores and \(gigabytes) GB, one at a time, and wait for rollbook health in between"
        )
    }

    func topology() throws(OperatorMessage) -> Advice.Outcome {
        let nodes = try facts.nodes.get().nodes.count
        let read = "\(cluster.topology.rawValue) etcd for \(counted(nodes, "node"))"
        return Self.outcome(
            read,
            isMet: cluster.topology == .external || nodes <= 500,
            next: "give etcd its own hosts, or at least its own disks"
        )
    }

    func limits() throws(OperatorMessage) -> Advice.Outcome {
        let load = try facts.load.get()
        let fullest = load.nodes.sorted { $0.key < $1.key }.max { $0.value.requested.pods < $1.value.requested.pods }
        let busiest = load.servicesByNamespace.sorted { $0.key < $1.key }.max { $0.value < $1.value }
        let counts = [
            (load.nodes.count, 5000, "nodes"), (load.pods, 150_000, "pods"), (load.containers, 300_000, "containers"),
            (Int(fullest?.value.requested.pods ?? 0), 110, "pods on \(fullest?.key ?? "a node")"),
            (load.servicesByNamespace.values.reduce(0, +), 10_000, "Services"),
            (busiest?.value ?? 0, 5000, "Services in \(busiest?.key ?? "a namespace")"),
        ]
        let beyond = counts.filter { $0.0 > $0.1 }
        let read = (beyond.isEmpty ? counts : beyond).map { "\($0.0) \($0.2)" }.listed
        return Self.outcome(read, isMet: beyond.isEmpty, next: "spread them over more nodes, namespaces or clusters")
    }

    func roundTrip() throws(OperatorMessage) -> Advice.Outcome {
        guard cluster.etcdHosts.count > 1 else { return .met(read: "one member") }
        let trips = facts.activity.flatMap { host, seen in
            ((try? seen.get())?.roundTripMicroseconds.values.max()).map {
                [(host: host, milliseconds: ($0 + 999) / 1000)]
            } ?? []
        }
        guard let longest = trips.max(by: { $0.milliseconds < $1.milliseconds }) else {
            throw .refusal("no member serves its round trips over HTTP (--listen-metrics-urls)")
        }
        let timeouts = facts.activity.compactMap { try? $0.value.get().electionMilliseconds }
        let timeout = timeouts.min() ?? 1000
        if longest.milliseconds * 10 <= timeout { try AdviceFacts.requireAll(facts.activity) }
        let read = "\(longest.milliseconds) ms on average from \(longest.host.name); election timeout \(timeout) ms"
        let wanted =
            "etcd: { flags: { heartbeat-interval: \(longest.milliseconds), election-timeout: \(longest.milliseconds * 12) } }"
        return Self.outcome(
            read,
            isMet: longest.milliseconds * 10 <= timeout,
            next: "move the members closer, or " + .settingsRun(with: wanted)
        )
    }

    func masterWorkloads() throws(OperatorMessage) -> Advice.Outcome {
        let (nodes, load) = (try facts.nodes.get(), try facts.load.get())
        let masters = cluster.hosts(in: .master).compactMap(nodes.node)
        guard nodes.nodes.count > masters.count else { return .met(read: "there are no workers") }
        let open = masters.filter { !$0.isKeptForControlPlane }
        let pods = masters.reduce(0) { $0 + (load.nodes[$1.name]?.applications ?? 0) }
        let read =
            "\(counted(pods, "pod")) of applications on masters, \(counted(open.count, "master")) without the taint"
        let next =
            open.isEmpty
            ? "find their tolerations: kubectl get pods -A -o wide --field-selector spec.nodeName=\(masters.first { load.nodes[$0.name]?.applications != 0 }?.name ?? "MASTER")"
            : "kubectl taint node \(open.map(\.name).joined(separator: " ")) node-role.kubernetes.io/control-plane:NoSchedule"
        return Self.outcome(read, isMet: pods == 0 && open.isEmpty, next: next)
    }

    /// Compares sums of requests for the fullest batch; affinities and large pods may leave less room than that.
    func upgradeRoom() throws(OperatorMessage) -> Advice.Outcome {
        let (nodes, load) = (try facts.nodes.get(), try facts.load.get())
        let usable = nodes.nodes.filter { node in
            node.isReady && !node.isCordoned && !node.taints.contains { !$0.hasSuffix(":PreferNoSchedule") }
        }.compactMap { load.nodes[$0.name] }
        guard !usable.isEmpty else { throw .refusal("no node accepts new pods without a toleration now") }
        let batch = max(1, nodes.nodes.count { !$0.isKeptForControlPlane } / 5)
        let resources: [(KeyPath<ClusterLoad.Amount, Int64>, (Int64) -> String)] = [
            (\.millicores, { "\($0)m CPU" }), (\.bytes, byteCount), (\.pods, { "\($0) pods" }),
        ]
        let measures = resources.map { resource, text in
            func free(_ node: ClusterLoad.Node) -> Int64 {
                max(0, node.allocatable[keyPath: resource] - node.requested[keyPath: resource])
            }
            // The free capacity of a drained node is unavailable too.
            let sorted = usable.sorted {
                $0.movable[keyPath: resource] + free($0) > $1.movable[keyPath: resource] + free($1)
            }
            let needed = sorted.prefix(batch).reduce(0) { $0 + $1.movable[keyPath: resource] }
            let room = sorted.dropFirst(batch).reduce(0) { $0 + free($1) }
            return (text: "\(text(needed)) of \(text(room)) free", fits: needed <= room)
        }
        let short = measures.filter { !$0.fits }
        let read = "a batch of \(batch) needs " + (short.isEmpty ? measures : short).map(\.text).listed
        return Self.outcome(read, isMet: short.isEmpty, next: Self.addHosts)
    }

    func support() throws(OperatorMessage) -> Advice.Outcome {
        let tags = facts.settings.compactMap { (try? $0.value.get())?[.apiServer]?.imageTag }
        guard let oldest = tags.compactMap({ KubernetesVersion($0) }).min() else {
            throw .refusal("no master reports its version")
        }
        let upgrade = "rollbook plan rolling-upgrade --version 1.\(oldest.minor + 1).PATCH"
        guard let support = KubernetesSupport(of: oldest) else {
            let estimate = KubernetesSupport.estimatedEnd(of: oldest)
            return Self.outcome(
                "\(oldest), whose support dates this build does not know"
                    + (estimate.map { "; it should end around \($0.date)" } ?? ""),
                isMet: estimate.map { ($0.seconds - facts.now.seconds) / 86400 >= 60 } ?? false,
                next: upgrade
            )
        }
        let daysLeft = (support.end.seconds - facts.now.seconds) / 86400
        if daysLeft >= 60 { try AdviceFacts.requireAll(facts.settings) }
        return Self.outcome("\(oldest), \(support.text(at: facts.now))", isMet: daysLeft >= 60, next: upgrade)
    }
}

extension String {
    /// The command that applies a settings file with this line.
    static func settingsRun(with line: String) -> String {
        "put '\(line)' into a settings file, then: rollbook plan control-plane-settings --settings FILE"
    }
}

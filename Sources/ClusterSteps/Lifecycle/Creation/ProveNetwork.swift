import ClusterModel
import RunEngine

/// `network.prove`: checks that pods on different nodes reach each other, a Service, and cluster DNS.
///
/// A new cluster is checked between all nodes. A node that joins is checked against two older nodes, which also show what did not
/// work before: a NetworkPolicy or an older fault is no reason to stop a join.
struct ProveNetwork: RepeatableStep {
    static let kind = "network.prove"
    static let summary = "Check that pods on all nodes reach each other, a Service and cluster DNS"
    static let stepClass = StepClass.idempotent

    @Parameter("true: check only from this host, and only if it joins in this run") var joining = false
    @Parameter("true: check only from this host, which this run has rebuilt") var rebuilt = false

    private static let witnesses = 2
    private static let firewall = "check that the firewalls forward pod traffic, and allow the CNI plugin's ports"
    private static let proxies = "kubectl -n kube-system get pods -o wide, and the logs of kube-proxy and CoreDNS"

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard joining || rebuilt else {
            let summary = "start a pod on each node, ping all of them from each, try a Service and DNS, and delete them"
            return .change([PlannedChange(summary)])
        }
        // No precondition may be left: at this step's turn, the host is a node.
        let host = try target.requiredHost
        if !rebuilt, try await UnboundFacts(facts).isNode(host, creating: false) { return .noop("already a node") }
        if Self.isIgnored(host, facts) { return .warning(Self.unchecked(host)) }
        let summary = "start test pods here and on two older nodes, try the network, a Service and DNS, and delete them"
        return .change([PlannedChange(summary)])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let api = try await KubernetesAPI.chosen(context.facts)
        let nodes = try await context.freshFacts().read(ClusterNodes(api), on: api.master.name)
        let host = joining || rebuilt ? try context.target.requiredHost : nil
        // A host's name may be too long for a label.
        let check = context.cluster.hosts.firstIndex { $0.name == host?.name }.map { "host-\($0 + 1)" } ?? "all"
        let pods = TestPods(check: check, api, context)
        try await pods.delete()
        let note: String
        if let host {
            if Self.isIgnored(host, context.facts) { return StepNote(Self.unchecked(host)) }
            note = try await prove(from: host, pods, nodes, api, context)
        } else {
            note = try await proveAll(pods, nodes, api, context)
        }
        // After a failure the pods stay, so that the operator can look at them.
        try await pods.delete()
        try await pods.waitUntilGone()
        return StepNote(note)
    }

    private static func continuation(_ host: Host) -> Continuation {
        .resume(or: .ignore("\(name(host))", why: "To continue without this check"))
    }

    private func proveAll(
        _ pods: TestPods,
        _ nodes: ClusterNodes.Value,
        _ api: KubernetesAPI,
        _ context: StepContext
    ) async throws -> String {
        // An interrupted run of an earlier release has left this.
        let deletion = ["delete", "daemonset", "rollbook-network", "--ignore-not-found", "--wait=false"]
        try await api.kubectl(["-n", "kube-system"] + deletion, in: context)
        let hosts = context.target.present(context.cluster.nodes)
        var images: [(host: Host, image: String)] = []
        for host in hosts { images.append((host, try await pods.image(for: host))) }
        try await pods.start(images, among: nodes)

        var running: [TestPods.Pod] = []
        try await context.wait(within: .minutes(5), failure: "the pod network is not up", next: pods.description) {
            running = try await pods.running(on: hosts, among: nodes)
            return running.count == hosts.count ? nil : "\(running.count) of \(hosts.count) test pods run"
        }
        for pod in running {
            // The routes to a new node may need some seconds.
            try await context.wait(within: .minutes(1), failure: "the pod network does not work", next: Self.firewall) {
                try await pods.problem(from: pod, to: running)
            }
        }
        let services = try await Services(api, context)
        var left = services.exist ? running : []
        try await context.wait(within: .minutes(2), failure: "Services do not work", next: Self.proxies) {
            let problems = try await services.problems(from: left, pods)
            left = problems.map(\.pod)
            return problems.first?.text
        }
        return "pods reach each other on all \(hosts.count) nodes\(services.note)"
    }

    private func prove(
        from host: Host,
        _ pods: TestPods,
        _ nodes: ClusterNodes.Value,
        _ api: KubernetesAPI,
        _ context: StepContext
    ) async throws -> String {
        let cordon = "kubectl cordon \(try nodes.entry(of: host).name) keeps applications off the node meanwhile"
        let (own, others) = try await start(on: host, pods, nodes, context, cordon: cordon)
        // Rebuilt masters share their faults, so they do not excuse each other.
        let areOlder = !rebuilt || others.allSatisfy { !$0.host.has(.master) }

        var note =
            "NO other node started a test pod, so no traffic between the pods of \(host.name) and others was tried"
        if !others.isEmpty {
            let problem = try await context.lastProblem(within: .minutes(1)) {
                var last: String?
                for other in others {
                    last = try await Self.problem(between: own, other, pods)
                    if last == nil { break }
                }
                return last
            }
            note = "a pod on \(host.name) reaches other nodes"
            if let problem {
                let isOlder =
                    areOlder && others.count > 1
                    ? try await Self.problem(between: others[0], others[1], pods) != nil : false
                guard isOlder else {
                    throw OperatorMessage(.deadline, problem, next: "\(Self.firewall); \(cordon)").continued(
                        by: Self.continuation(host)
                    )
                }
                note =
                    "the pod network of \(host.name) is NOT proven: test pods on older nodes do not reach each other either"
            }
        }

        let services = try await Services(api, context)
        guard services.exist else { return note + services.note }
        let problem = try await context.lastProblem(within: .minutes(2)) {
            try await services.problems(from: [own], pods).first?.text
        }
        guard let problem else { return note + "; it reaches a Service" + (services.hasDNS ? " and cluster DNS" : "") }
        let failing = try await services.problems(from: others, pods)
        guard areOlder, !others.isEmpty, failing.count == others.count else {
            throw OperatorMessage(.deadline, problem, next: "\(Self.proxies); \(cordon)").continued(
                by: Self.continuation(host)
            )
        }
        return "\(note); \(problem), and older nodes fail too"
    }

    /// Starts a pod on the new node and on older ones; an older node that cannot run one is left out.
    private func start(
        on host: Host,
        _ pods: TestPods,
        _ nodes: ClusterNodes.Value,
        _ context: StepContext,
        cordon: String
    ) async throws -> (own: TestPods.Pod, others: [TestPods.Pod]) {
        let joined = Set(try context.results(of: JoinNode.kind).filter { !$0.wasSkipped }.map(\.host))
        let older = Self.olderNodes(of: context.target, nodes, joined: joined)
        let workers = older.filter { !$0.has(.master) }
        let candidates = rebuilt && !workers.isEmpty ? workers : older
        var images = [(host: host, image: try await pods.image(for: host))]
        for other in candidates.prefix(2 * Self.witnesses) where images.count <= Self.witnesses {
            if let image = try? await pods.image(for: other) { images.append((other, image)) }
        }
        try await pods.start(images, among: nodes)

        let failure = "the pod network of \(host.name) is not up"
        let own: TestPods.Pod = try await context.wait(
            within: .minutes(5),
            failure: failure,
            then: Self.continuation(host)
        ) {
            let pod = try await pods.running(on: [host], among: nodes).first
            return pod.map { .done($0) } ?? .notYet("its test pod does not run", next: "\(pods.description); \(cordon)")
        }
        let hosts = images.dropFirst().map(\.host)
        var others: [TestPods.Pod] = []
        try await context.linger(upTo: .seconds(30)) {
            others = try await pods.running(on: hosts, among: nodes)
            return others.count == hosts.count ? nil : "the test pods of other nodes do not run"
        }
        return (own, others)
    }

    /// The Ready nodes from before this run, workers first, because applications run there.
    static func olderNodes(of target: StepTarget, _ nodes: ClusterNodes.Value, joined: Set<HostName>) -> [Host] {
        let older = target.present(target.cluster.nodes).filter { host in
            host.name != target.name && !joined.contains(host.name) && nodes.node(of: host)?.isReady == true
        }
        return older.filter { !$0.has(.master) } + older.filter { $0.has(.master) }
    }

    /// A firewall may let a connection out, and none in, so both pods send.
    private static func problem(
        between one: TestPods.Pod,
        _ other: TestPods.Pod,
        _ pods: TestPods
    ) async throws -> String? {
        if let problem = try await pods.problem(from: one, to: [other]) { return problem }
        return try await pods.problem(from: other, to: [one])
    }

    private static func name(_ host: Host) -> FindingName { FindingName(.podNetwork, on: host.name) }

    private static func isIgnored(_ host: Host, _ facts: any FactReader) -> Bool {
        name(host).isCovered(by: facts.ignored.findings)
    }

    private static func unchecked(_ host: Host) -> String { "ignored: the pod network of \(host.name) is NOT checked" }

    static func problem(_ seen: ServiceProbe.Value, hasDNS: Bool) -> String? {
        guard let isReached = seen.reachesService else { return "no Service could be tried" }
        guard isReached else { return "the Service kubernetes is unreachable" }
        guard hasDNS else { return nil }
        return seen.nameServer == nil ? "its kubelet has no name server configured" : seen.dnsProblem
    }

    /// The Services that pods of this cluster should reach.
    private struct Services {
        private let api: EssentialServices.Address?
        let hasDNS: Bool
        /// An operator who skips both kube-proxy and cluster DNS will install replacements later.
        let exist: Bool

        init(_ api: KubernetesAPI, _ context: StepContext) async throws {
            let essential = try await context.freshFacts().read(EssentialServices(api), on: api.master.name)
            let proxy = try await ConfigMapText.kubeProxy(api).read(context.facts)
            self.api = essential.api
            hasDNS = essential.dns != nil
            exist = essential.dns != nil || !proxy.isEmpty
        }

        /// The end of the step's note, if all pods have reached them.
        var note: String {
            guard exist else { return "; there is neither kube-proxy nor cluster DNS, so NO Service was tried" }
            return hasDNS ? ", a Service and cluster DNS" : ", and a Service; there is NO cluster DNS"
        }

        func problems(from tried: [TestPods.Pod], _ pods: TestPods) async throws -> [(pod: TestPods.Pod, text: String)]
        {
            zip(tried, try await pods.probe(api, from: tried)).compactMap { pod, seen in
                ProveNetwork.problem(seen, hasDNS: hasDNS).map { (pod, "from the pod on \(pod.host.name), \($0)") }
            }
        }
    }
}

extension StepContext {
    /// Polls until there is no problem, and returns the problem that is left at the timeout.
    fileprivate func lastProblem(within timeout: Duration, _ look: () async throws -> String?) async throws -> String? {
        var last: String?
        try await linger(upTo: timeout) {
            last = try await look()
            return last
        }
        return last
    }
}

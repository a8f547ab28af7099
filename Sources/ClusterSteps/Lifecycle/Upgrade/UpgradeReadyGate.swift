import ClusterModel
import RunEngine

/// `upgrade.ready`: checks that the running cluster can be upgraded to a version, and that nothing is known to stop that halfway.
struct UpgradeReadyGate: Gate {
    static let kind = "upgrade.ready"
    static let summary =
        "The cluster can be upgraded to this version, and nothing is known to stop the upgrade halfway"

    @Parameter("the version to upgrade to") var version: KubernetesVersion
    @Parameter("the value that node.drain will get") var deleteLocalData = false
    @Parameter("the value that node.drain will get") var allowUnmanaged = false
    @Parameter("true: etcd.patch follows, so etcd may lack the patch that the upgrade needs") var patchesEtcd = false

    func facts(in cluster: Cluster) -> [FactRequest] {
        KubernetesAPI.facts(in: cluster) + KubeadmPass.facts(in: cluster)
            + cluster.hosts(in: .master).map { FactRequest(ControlPlaneState(of: $0, in: cluster), on: $0.name) }
            + cluster.etcdHosts.map { FactRequest(EtcdStatus(pki: cluster.paths.pki), on: $0.name) }
    }

    func evaluate(_ facts: any FactReader) async throws -> GateVerdict {
        try await evaluate(facts, on: GateOccasion())
    }

    func evaluate(_ facts: any FactReader, on occasion: GateOccasion) async throws -> GateVerdict {
        let target = version
        let cluster = facts.cluster
        let api = try await KubernetesAPI.chosen(facts)
        await facts.readAhead([
            FactRequest(ClusterNodes(api), on: api.master.name),
            FactRequest(ClusterConfiguration(api), on: api.master.name),
            FactRequest(ClusterWorkloads(api), on: api.master.name),
            FactRequest(ClusterWebhooks(api), on: api.master.name),
        ])
        let nodes = try await facts.read(ClusterNodes(api), on: api.master.name)
        let configured = try await facts.read(ClusterConfiguration(api), on: api.master.name)
        var findings = Findings()
        let servers = await findings.checkMasters(facts)
        let kubelets = await Self.kubelets(of: nodes, servers, facts)
        for node in nodes.nodes where node.version == nil {
            findings.refuse(
                "the kubelet of \(node.name) has a version that cannot be read: \(node.kubelet)",
                next: "install a released kubelet there"
            )
        }
        let skew = SkewRules(
            apiServers: servers,
            kubelets: kubelets,
            configured: configured.version,
            etcd: cluster.topology == .stacked ? await Self.etcd(facts) : []
        )
        for refusal in skew.refusals(to: target) {
            findings.refuse(
                refusal,
                next: "kubectl get nodes shows the versions; Docs/Upgrade.md has the rules",
                isFinal: true
            )
        }
        let inPlan = cluster.etcdHosts.map(\.name).filter {
            occasion.planned?.contains($0) ?? !occasion.without.contains($0)
        }
        let patched = patchesEtcd ? inPlan.map(\.text) : []
        if let (why, first) = skew.etcdRefusal(to: target, pinned: configured.pinnedEtcd, patched: Set(patched)) {
            findings.refuse(why, next: "rollbook run etcd-upgrade --version \(first)", isFinal: true)
        }
        if let tag = configured.etcdImageTag {
            findings.remark("kubeadm-config pins etcd's image to \(tag), so etcd is not upgraded")
        }
        let hosts = cluster.hosts.filter { !occasion.spares($0) }
        findings.checkNodes(nodes, of: hosts)
        try await checkPods(of: hosts, facts, api, nodes, upgrading: target, &findings)
        await findings.checkWebhooks(facts, api)
        guard !findings.refusals.isEmpty else {
            return .open(
                detail: "from \(configured.kubernetesVersion) to \(target.tag): \(servers.count) API servers, "
                    + "\(counted(kubelets.count, "kubelet"))",
                remarks: findings.remarks
            )
        }
        let refusals = findings.refusals.refusals(state: "Nothing was changed")
        return .findings(refusals, isFinal: findings.isFinal, remarks: findings.remarks)
    }

    private static func kubelets(
        of nodes: ClusterNodes.Value,
        _ servers: [SkewRules.Component],
        _ facts: any FactReader
    ) async -> [SkewRules.Component] {
        var ownServers: [String: KubernetesVersion] = [:]
        for master in facts.cluster.hosts(in: .master) where await facts.isKubeletLocal(on: master) {
            guard let node = nodes.node(of: master) else { continue }
            ownServers[node.name] = servers.first { $0.name == master.name.text }?.version
        }
        return nodes.nodes.compactMap { node in
            node.version.map { SkewRules.Component(node.name, $0, ownServer: ownServers[node.name]) }
        }
    }

    private static func etcd(_ facts: any FactReader) async -> [SkewRules.Member] {
        await EtcdHealth.read(facts).statuses.map { SkewRules.Member($0.host.text, $0.status.version) }
    }

    /// Checks what would block the drain of the nodes that still have to be upgraded.
    private func checkPods(
        of hosts: [Host],
        _ facts: any FactReader,
        _ api: KubernetesAPI,
        _ nodes: ClusterNodes.Value,
        upgrading target: KubernetesVersion,
        _ findings: inout Findings
    ) async throws {
        let workloads = try await facts.read(ClusterWorkloads(api), on: api.master.name)
        let short = workloads.workloads.filter { $0.ready < $0.desired }.map(\.description).sorted()
        if !short.isEmpty { findings.remark("short of replicas already: \(WorkloadsGate.list(short))") }
        let drained = hosts.compactMap { host in nodes.node(of: host).map { (host, $0) } }.filter {
            $1.version != target
        }
        for (host, node) in drained {
            let outlook = try await DrainOutlook.read(node.name, oneOf: drained.count, api, facts)
            var warnings: [String]
            do {
                warnings = try outlook.requirePossible(
                    deleteLocalData: deleteLocalData,
                    allowUnmanaged: allowUnmanaged,
                    facts.ignored
                )
            } catch {
                let next = error.next ?? "kubectl describe node \(node.name)"
                findings.refuse("\(host.name): \(error.event)", next: next, isFinal: true)
                continue
            }
            warnings += outlook.heldForNow.map { budget, pods in
                "\(DrainOutlook.list(pods)) would wait: the PodDisruptionBudget \(budget.words)"
            }
            if !outlook.unmanaged.isEmpty { warnings.append("not recreated: \(DrainOutlook.list(outlook.unmanaged))") }
            if !outlook.local.isEmpty {
                warnings.append("local data will be lost in: \(DrainOutlook.list(outlook.local))")
            }
            for warning in warnings { findings.remark("\(host.name): \(warning)") }
        }
    }

    /// The gate's findings: refusals with their next step, and warnings.
    private struct Findings {
        private(set) var refusals: [Obstacle] = []
        private(set) var remarks: [String] = []
        /// Whether one of the refusals will persist until the operator acts.
        private(set) var isFinal = false

        mutating func refuse(_ obstacle: Obstacle, isFinal: Bool = false) {
            refusals.append(obstacle)
            self.isFinal = self.isFinal || isFinal
        }

        mutating func refuse(_ text: String, next: String, isFinal: Bool = false) {
            refuse(Obstacle(text, next: next), isFinal: isFinal)
        }

        mutating func remark(_ text: String) { remarks.append(text) }

        /// Returns the versions of the API servers, and refuses unless every API server answers and is ready.
        mutating func checkMasters(_ facts: any FactReader) async -> [SkewRules.Component] {
            var servers: [SkewRules.Component] = []
            var answers: [(HostName, APIServerReadiness.Value)] = []
            for master in facts.cluster.hosts(in: .master) {
                do {
                    let server = try await facts.read(
                        APIServerReadiness(of: master, in: facts.cluster),
                        on: master.name
                    )
                    let state = try await facts.read(ControlPlaneState(of: master, in: facts.cluster), on: master.name)
                    answers.append((master.name, server))
                    check(state.copies, on: master, facts.cluster.paths)
                    guard let version = KubernetesVersion(state.version) else { continue }
                    servers.append(SkewRules.Component(master.name.text, version))
                    if let problem = state.livez, server.isReady {
                        refuse("\(master.name): \(problem)", next: Diagnosis.log(of: "kube-apiserver", on: master.name))
                    }
                    if let problem = state.vip {
                        refuse("\(master.name): through the VIP: \(problem)", next: Diagnosis.vip)
                    }
                } catch {
                    refuse(Obstacle(unseen: master.name, error.message))
                }
            }
            let served = ServedCluster(by: answers.map(\.1))
            for (master, answer) in answers {
                if let problem = served.problem(of: answer) { refuse(.ofAPIServer(on: master, problem)) }
            }
            return servers
        }

        /// If the kubelet runs a copy of a manifest, kubeadm mistakes the old pod for the pod of the manifest that it has just written.
        private mutating func check(_ copies: [ManifestCopy]?, on master: Host, _ paths: ClusterPaths) {
            guard let obstacle = ManifestCopy.obstacle(copies, on: master.name, paths) else { return }
            if copies?.contains(where: \.isHarmful) == true {
                refuse(obstacle, isFinal: true)
            } else {
                remark("\(obstacle.text): \(ManifestCopy.remedy(copies, in: paths.kubernetes))")
            }
        }

        /// `hosts` are the hosts to upgrade; a problem on any other node does not block the upgrade.
        mutating func checkNodes(_ nodes: ClusterNodes.Value, of hosts: [Host]) {
            let hosts = hosts.filter { $0.role == .master || $0.role == .worker }
            for host in hosts where nodes.node(of: host) == nil { refuse(.notANode(host.name)) }
            let known = hosts.reduce(into: [:]) { $0[nodes.node(of: $1)?.name ?? ""] = $1 }
            let strangers = nodes.nodes.filter { known[$0.name] == nil }
            let areMany = strangers.count > 10
            if areMany {
                let away = strangers.count { !$0.isReady }
                let state = away == 0 ? "" : "; \(away) of them are not Ready"
                remark("\(strangers.count) nodes are not in the plan, and are not upgraded\(state)")
            }
            for node in nodes.nodes {
                let state = node.isReady ? nil : "is not Ready (\(node.reason))"
                if let host = known[node.name] {
                    let leaving = host.role == .worker ? "; or leave it out: --without \(host.name)" : ""
                    if let state {
                        refuse("\(node.name) \(state)", next: "kubectl describe node \(node.name)\(leaving)")
                    }
                } else if !areMany {
                    remark("\(node.name) is not in the plan, and is not upgraded\(state.map { "; it \($0)" } ?? "")")
                }
                switch (node.isCordoned, node.cordonedBy) {
                case (true, nil): remark("\(node.name) was cordoned by an operator, and stays cordoned")
                case (true, let run?): remark("\(node.name) is still cordoned by run \(run)")
                case (false, let run?): remark("\(node.name) has the marker of run \(run), but is not cordoned")
                case (false, nil): break
                }
            }
        }

        /// A Service of the type ExternalName has no endpoints and still answers, so this is a guess.
        private mutating func checkEvictions(through webhook: ClusterWebhooks.Webhook, _ ignored: IgnoredNames) {
            let event = "no pod can be evicted: nothing answers the webhook \(webhook.name) (\(webhook.service))"
            let next = "bring \(webhook.service) back, or delete the webhook configuration \(webhook.configuration)"
            do { remark(try ignored.warning(orRefusal: .evictionWebhook, event, next: next)) } catch {
                refuse(error.event, next: error.next ?? next)
            }
        }

        mutating func checkWebhooks(_ facts: any FactReader, _ api: KubernetesAPI) async {
            do {
                for webhook in try await facts.read(ClusterWebhooks(api), on: api.master.name).failing
                where webhook.endpoints < 2 {
                    if webhook.endpoints == 0, webhook.judgesEvictions == true {
                        checkEvictions(through: webhook, facts.ignored)
                        continue
                    }
                    let count = webhook.endpoints == 0 ? "nothing" : "one pod"
                    remark(
                        "\(count) answers the webhook \(webhook.name) (\(webhook.service)), and requests fail while nothing does"
                    )
                }
            } catch { remark("webhooks were not checked: \(error.message.event)") }
        }
    }
}

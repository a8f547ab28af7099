import ClusterModel
import RunEngine

/// `controlplane.ready`: each master's control plane is healthy, and all masters serve the same cluster, also through the VIP.
///
/// Healthy means that the API server answers at its own address, the static pods match their manifests, and the controller manager and
/// scheduler are active. The uid of kube-system is unique to a cluster, so it reveals an API server that uses another etcd.
struct ControlPlaneReadyGate: Gate {
    static let kind = "controlplane.ready"
    static let summary =
        "Every master's control plane is healthy and serves the same cluster; after a batch, only its masters"

    /// How many seconds a component must have been running before its restart counts as finished.
    ///
    /// Clients depend on the API server and etcd, so these two must have run longer.
    private static let settled = ["kube-apiserver": 15, "etcd": 15, "kube-controller-manager": 5, "kube-scheduler": 5]
    /// The leases of the controller manager and the scheduler are renewed every 2 s and are valid for 15 s.
    private static let leaseSeconds: Int64 = 20
    /// In seconds: the kubelet would not probe a younger component yet, and must have reported an older one.
    private static let agesOfLateReport = 10...120
    private static let parts = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"]

    @Parameter("the version that all components must have") var version: KubernetesVersion?
    @Parameter("true: the run may be a repair, so a broken component is only a warning")
    var repairing = false
    @Parameter("a step kind: check the version only on masters where such a step had work in this run")
    var onlyAfter: String?

    func facts(in cluster: Cluster) -> [FactRequest] { KubernetesAPI.facts(in: cluster) }

    func evaluate(_ facts: any FactReader) async throws -> GateVerdict {
        try await evaluate(facts, on: GateOccasion())
    }

    func evaluate(_ facts: any FactReader, on occasion: GateOccasion) async throws -> GateVerdict {
        let batch = occasion.batch ?? facts.cluster.hosts.map(\.name)
        let version = try versionCounts(on: batch, occasion) ? version : nil
        let cluster = facts.cluster
        let masters = cluster.hosts(in: .master)
        let checked = masters.filter { batch.contains($0.name) }
        var states: [HostName: ControlPlaneState.Value] = [:]
        var servers: [HostName: APIServerReadiness.Value] = [:]
        var problems: [Obstacle] = []
        var remarks: [String] = []
        for master in masters {
            do {
                servers[master.name] = try await facts.read(
                    APIServerReadiness(of: master, in: cluster),
                    on: master.name
                )
                guard checked.contains(master) else { continue }
                states[master.name] = try await facts.read(ControlPlaneState(of: master, in: cluster), on: master.name)
            } catch {
                let unseen = Obstacle(unseen: master.name, error.message)
                if batch.contains(master.name) { problems.append(unseen) } else { remarks.append(unseen.text) }
            }
        }
        // Check the cluster's identity first: if there are two clusters, nothing else matters.
        let known = masters.compactMap { master in
            servers[master.name].flatMap { $0.cluster.isEmpty ? nil : (master.name, $0.cluster) }
        }
        if Set(known.map(\.1)).count > 1 {
            let list = known.map { "\($0.0) \($0.1)" }.joined(separator: ", ")
            return .refused(
                OperatorMessage(
                    .refused,
                    "the API servers serve different clusters (uid of kube-system: \(list))",
                    next: Diagnosis.etcdMembers
                )
            )
        }
        let served = ServedCluster(by: Array(servers.values))
        for master in checked {
            guard let server = servers[master.name], let state = states[master.name] else { continue }
            let problem = served.problem(of: server)
            if let problem { problems.append(.ofAPIServer(on: master.name, problem)) }
            // An API server that does not answer has no version either, so do not report both.
            guard problem == nil || !state.version.isEmpty else { continue }
            problems += Self.problems(of: state, on: master.name, version: version).map { $0.on(master.name) }
        }
        if !checked.isEmpty {
            let api = try await KubernetesAPI.chosen(
                facts,
                avoiding: checked.count == 1 ? checked.first?.name : nil,
                orItself: true
            )
            let nodes = try await facts.read(ClusterNodes(api), on: api.master.name)
            let pods = try await facts.read(StaticPods(api), on: api.master.name).pods
            for master in checked {
                guard let state = states[master.name] else { continue }
                let name = nodes.node(of: master)?.name ?? master.name.text
                let own = pods.filter { $0.node == name }
                // An upgrade waits for the kubelet's report, because kubeadm reads it.
                let mayLag = self.version == nil && own.contains { !$0.isReady }
                let probed = mayLag ? await Self.readyComponents(of: master, state, facts) : []
                problems += Self.problems(of: own, state, probed: probed).map {
                    Obstacle($0, next: Diagnosis.journal(of: "kubelet", on: master.name)).on(master.name)
                }
            }
            problems += ClusterNodes.components.sorted().compactMap { part in
                let next = Diagnosis.log(of: part, on: checked[0].name)
                guard let renewed = nodes.leases[part] else {
                    // A single master needs no lease (--leader-elect=false).
                    let isAlone = masters.count == 1 && states.values.first?.ages[part] != nil
                    return isAlone ? nil : Obstacle("no leader for \(part)", next: next)
                }
                let age = nodes.clock.seconds - renewed.seconds
                return age > Self.leaseSeconds
                    ? Obstacle("no \(part) has renewed its lease for \(age) s", next: next) : nil
            }
        }
        // A pod that runs from a copied manifest works, but may be the cause of the other problems.
        let copies = checked.compactMap { master in
            ManifestCopy.obstacle(states[master.name]?.copies, on: master.name, cluster.paths)
        }
        if problems.isEmpty { remarks += copies.map(\.text) } else { problems += copies }
        if repairing, !problems.isEmpty, servers.values.contains(where: \.isReady) {
            return .open(detail: "an API server serves", remarks: problems.map(\.text) + remarks)
        }
        guard problems.isEmpty else {
            return .closed(
                problems.refusal(),
                isFinal: checked.contains { Self.isMisplaced(states[$0.name], version: version) }
            )
        }
        let at = version.map { " at \($0)" } ?? ""
        return .open(
            detail:
                "\(checked.count == 1 ? "1 master's control plane" : "\(checked.count) masters' control planes") ready\(at)",
            remarks: remarks
        )
    }

    /// Probes the pods, because a kubelet whose API server was down neither probes nor reports them for up to a minute.
    private static func readyComponents(
        of master: Host,
        _ state: ControlPlaneState.Value,
        _ facts: any FactReader
    ) async -> [String] {
        guard case .seen(let settings) = await facts.look(at: NodeSettings(facts.cluster.paths), on: master.name)
        else { return [] }
        let probes = ReadinessProbes(settings.probes(\.readiness, on: master))
        guard case .seen(let ready) = await facts.look(at: probes, on: master.name) else { return [] }
        return ready.filter { agesOfLateReport.contains(state.ages[$0] ?? 0) }
    }

    private func versionCounts(on batch: [HostName], _ occasion: GateOccasion) throws -> Bool {
        guard let onlyAfter else { return true }
        let worked = try occasion.results(of: onlyAfter).filter { $0.succeeded && !$0.wasSkipped }
        return batch.allSatisfy(worked.map(\.host).contains)
    }

    /// Whether a manifest is missing or has another version, which waiting does not fix.
    private static func isMisplaced(_ state: ControlPlaneState.Value?, version: KubernetesVersion?) -> Bool {
        guard let state else { return false }
        return parts.contains { part in
            guard let image = state.images[part] else { return true }
            return !has(image, version)
        }
    }

    /// An image may be named by its digest alone, which shows no version.
    private static func has(_ image: String, _ version: KubernetesVersion?) -> Bool {
        guard let version, let own = ProgramVersion(in: image) else { return true }
        return own.description == version.description
    }

    /// Problems that are visible on the master itself.
    private static func problems(
        of state: ControlPlaneState.Value,
        on master: HostName,
        version: KubernetesVersion?
    ) -> [Obstacle] {
        func log(_ part: String) -> String { Diagnosis.log(of: part, on: master) }
        guard !state.version.isEmpty else {
            return [Obstacle("its API server does not report a version", next: log("kube-apiserver"))]
        }
        let upgrade = "rollbook plan rolling-upgrade --version \(version?.description ?? state.version)"
        var found: [Obstacle] = []
        if let version, state.version != version.description {
            found.append(Obstacle("its API server is \(state.version), not \(version)", next: upgrade))
        }
        if let problem = state.livez { found.append(Obstacle(problem, next: log("kube-apiserver"))) }
        if let problem = state.vip { found.append(Obstacle("through the VIP: \(problem)", next: Diagnosis.vip)) }
        for part in parts {
            guard let image = state.images[part] else {
                let next = Diagnosis.missingManifest(of: part, on: master)
                found.append(Obstacle("no manifest of \(part)", next: next))
                continue
            }
            if !has(image, version) { found.append(Obstacle("the manifest of \(part) has \(image)", next: upgrade)) }
            if state.ages[part] == nil { found.append(Obstacle("\(part) does not run", next: log(part))) }
        }
        for (part, age) in state.ages.sorted(by: { $0.key < $1.key }) where age < settled[part] ?? 0 {
            found.append(Obstacle("\(part) was started \(age) s ago", next: log(part)))
        }
        return found
    }

    /// Problems in the status of the static pods, as the kubelet reports it.
    private static func problems(
        of pods: [StaticPods.Pod],
        _ state: ControlPlaneState.Value,
        probed: [String]
    ) -> [String] {
        state.images.keys.sorted().compactMap { part in
            guard let pod = pods.first(where: { $0.component == part }) else { return "no pod of \(part) is reported" }
            if pod.image != state.images[part] { return "the pod of \(part) still has \(pod.image)" }
            // The same image may be reported under another name, so compare only the versions.
            if let running = ProgramVersion(in: pod.runningImage), running != ProgramVersion(in: pod.image) {
                return "\(part) still runs \(pod.runningImage)"
            }
            return pod.isReady || probed.contains(part) ? nil : "the pod of \(part) is not Ready"
        }
    }
}

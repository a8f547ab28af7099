import ClusterModel
import RunEngine

/// `controlplane.ready`: each master's own control plane works: its API server at its own address, the static pods as their manifests
/// have them, controller manager and scheduler at work; and all masters serve one cluster, through the VIP too.
///
/// The uid of kube-system is one cluster's, so an API server over another etcd is found out.
struct ControlPlaneReadyGate: Gate {
    static let kind = "controlplane.ready"
    static let summary =
        "The masters' own control planes work and serve one cluster; after a batch, those of its masters"

    /// For how many seconds a component has to have run: less is a restart that is not over.
    ///
    /// Clients need the first two.
    private static let settled = ["kube-apiserver": 15, "etcd": 15, "kube-controller-manager": 5, "kube-scheduler": 5]
    /// Leases of controller manager and scheduler are renewed every 2 s and good for 15.
    private static let leaseSeconds: Int64 = 20
    private static let parts = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"]

    @Parameter("the version that all components must have") var version: KubernetesVersion?
    @Parameter("true: the run may be there to repair a component, so one that does not work is only a remark")
    var repairing = false
    @Parameter("a kind of step: the version counts only on masters where such a step of this run had work")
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
        let judged = masters.filter { batch.contains($0.name) }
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
                guard judged.contains(master) else { continue }
                states[master.name] = try await facts.read(ControlPlaneState(of: master, in: cluster), on: master.name)
            } catch {
                let unseen = Obstacle(unseen: master.name, error.message)
                if batch.contains(master.name) { problems.append(unseen) } else { remarks.append(unseen.text) }
            }
        }
        // Whose cluster it is comes first: nothing else matters when there are two.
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
        for master in judged {
            guard let server = servers[master.name], let state = states[master.name] else { continue }
            let problem = served.problem(of: server)
            if let problem { problems.append(.ofAPIServer(on: master.name, problem)) }
            // What cannot be asked has no version either.
            guard problem == nil || !state.version.isEmpty else { continue }
            problems += Self.problems(of: state, on: master.name, version: version).map { $0.on(master.name) }
        }
        if !judged.isEmpty {
            let api = try await KubernetesAPI.chosen(
                facts,
                avoiding: judged.count == 1 ? judged.first?.name : nil,
                orItself: true
            )
            let nodes = try await facts.read(ClusterNodes(api), on: api.master.name)
            let pods = try await facts.read(StaticPods(api), on: api.master.name).pods
            for master in judged {
                guard let state = states[master.name] else { continue }
                let name = nodes.node(of: master)?.name ?? master.name.text
                problems += Self.problems(of: pods.filter { $0.node == name }, state)
                    .map { Obstacle($0, next: Diagnosis.journal(of: "kubelet", on: master.name)).on(master.name) }
            }
            problems += ClusterNodes.components.sorted().compactMap { part in
                let next = Diagnosis.log(of: part, on: judged[0].name)
                guard let renewed = nodes.leases[part] else {
                    // Alone it needs none (--leader-elect=false).
                    let isAlone = masters.count == 1 && states.values.first?.ages[part] != nil
                    return isAlone ? nil : Obstacle("no leader for \(part)", next: next)
                }
                let age = nodes.clock.seconds - renewed.seconds
                return age > Self.leaseSeconds
                    ? Obstacle("no \(part) has renewed its lease for \(age) s", next: next) : nil
            }
        }
        // What runs from a copy works, but may be what is wrong with the rest.
        let copies = judged.compactMap { master in
            ManifestCopy.obstacle(states[master.name]?.copies, on: master.name, cluster.paths)
        }
        if problems.isEmpty { remarks += copies.map(\.text) } else { problems += copies }
        if repairing, !problems.isEmpty, servers.values.contains(where: \.isReady) {
            return .open(detail: "an API server serves", remarks: problems.map(\.text) + remarks)
        }
        guard problems.isEmpty else {
            return .closed(
                problems.refusal(),
                isFinal: judged.contains { Self.isMisplaced(states[$0.name], version: version) }
            )
        }
        let at = version.map { " at \($0)" } ?? ""
        return .open(
            detail:
                "\(judged.count == 1 ? "1 master's control plane" : "\(judged.count) masters' control planes") ready\(at)",
            remarks: remarks
        )
    }

    private func versionCounts(on batch: [HostName], _ occasion: GateOccasion) throws -> Bool {
        guard let onlyAfter else { return true }
        let worked = try occasion.results(of: onlyAfter).filter { $0.succeeded && !$0.wasSkipped }
        return batch.allSatisfy(worked.map(\.host).contains)
    }

    /// Whether a manifest is missing or of another version: the kubelet only does what they say.
    private static func isMisplaced(_ state: ControlPlaneState.Value?, version: KubernetesVersion?) -> Bool {
        guard let state else { return false }
        return parts.contains { part in
            guard let image = state.images[part] else { return true }
            return !has(image, version)
        }
    }

    /// An image may be named by its digest alone, which tells no version.
    private static func has(_ image: String, _ version: KubernetesVersion?) -> Bool {
        guard let version, let own = ProgramVersion(in: image) else { return true }
        return own.description == version.description
    }

    /// What a master itself shows.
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

    /// What its kubelet reports of the static pods.
    private static func problems(
        of pods: [StaticPods.Pod],
        _ state: ControlPlaneState.Value
    ) -> [String] {
        state.images.keys.sorted().compactMap { part in
            guard let pod = pods.first(where: { $0.component == part }) else { return "no pod of \(part) is reported" }
            if pod.image != state.images[part] { return "the pod of \(part) is still of \(pod.image)" }
            // An image may be reported by another name of the same one; another version is another one.
            if let running = ProgramVersion(in: pod.runningImage), running != ProgramVersion(in: pod.image) {
                return "\(part) still runs \(pod.runningImage)"
            }
            return pod.isReady ? nil : "the pod of \(part) is not Ready"
        }
    }
}

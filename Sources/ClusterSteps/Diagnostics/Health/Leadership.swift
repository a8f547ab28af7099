package import ClusterModel

/// The leader of the scheduler or the controller manager, and the standbys that could take over.
package struct Leadership: Sendable, Hashable {
    /// A lease lasts 15 s, and a standby checks it every 2 s; after this many seconds, no standby is going to take it.
    private static let longestChange: Int64 = 30

    package let program: String
    let part: HealthPart
    /// Nil if there is no leader, or the lease could not be read.
    package let leader: String?
    /// The masters where the component runs beside a ready API server, since kubeadm connects it only to the local API server.
    package let able: [HostName]
    let findings: [HealthFinding]

    package var standbys: [HostName] { able.filter { $0.text != leader } }

    /// The leadership of the scheduler and of the controller manager.
    static func all(in cluster: Cluster, _ seen: KubernetesObservation, readyMasters: [HostName]) -> [Leadership] {
        [("kube-scheduler", HealthPart.scheduler), ("kube-controller-manager", .controllerManager)].map {
            Leadership($0, $1, cluster, seen, readyMasters)
        }
    }

    private init(
        _ program: String,
        _ part: HealthPart,
        _ cluster: Cluster,
        _ seen: KubernetesObservation,
        _ readyMasters: [HostName]
    ) {
        self.program = program
        self.part = part
        let masters = cluster.hosts(in: .master)
        let states = masters.compactMap { master in seen.hosts[master.name].map { (master: master.name, state: $0) } }
        let running = states.filter { $0.state.running.contains(program) }
        able = running.map(\.master).filter(readyMasters.contains)
        var found = states.compactMap {
            Self.finding(program, part, on: $0.master, $0.state, isAlone: masters.count == 1)
        }

        let isNowhere = running.isEmpty && states.count == masters.count
        let unelected = running.first { $0.state.elects[program] == false }?.master.text
        leader = isNowhere ? nil : Self.holder(of: program, seen.nodes, cluster) ?? unelected
        // A standby takes a lease within seconds after its holder has released it.
        let isChanging = !isNowhere && seen.nodes.map { Self.isFresh(program, $0) } == true
        if leader == nil, !isChanging, seen.nodes != nil {
            let next = Diagnosis.log(of: program, on: (running.first?.master ?? masters.first?.name) ?? .controller)
            let suspects = masters.flatMap { [HealthFinding.Suspect(part, on: $0.name), .init(.host, on: $0.name)] }
            let what = "no \(program) leads"
            let finding = HealthFinding(.down, part, what, next: next).asOutage(what)
            found.append(finding.explained(by: [.etcdAlarm] + (running.isEmpty ? suspects : [])))
        }
        findings = found
    }

    static func isFresh(_ program: String, _ nodes: ClusterNodes.Value) -> Bool {
        nodes.leases[program].map { nodes.clock.seconds - $0.seconds <= longestChange } ?? false
    }

    private static func holder(of program: String, _ nodes: ClusterNodes.Value?, _ cluster: Cluster) -> String? {
        guard let nodes, isFresh(program, nodes), let name = nodes.leaders?[program] else { return nil }
        return cluster.hosts(in: .master).first { $0.isCalled(name) || nodes.node(of: $0)?.name == name }?.name.text
            ?? name
    }

    private static func finding(
        _ program: String,
        _ part: HealthPart,
        on master: HostName,
        _ state: NodeHealth.Value,
        isAlone: Bool
    ) -> HealthFinding? {
        guard !state.running.contains(program) else {
            guard state.elects[program] == false, !isAlone else { return nil }
            let next = "rollbook run control-plane-settings, with the flag leader-elect: true"
            return HealthFinding(
                .wrong,
                part,
                on: master,
                "\(program) elects no leader, so several act at once",
                next: next
            )
        }
        guard state.elects[program] != nil else {
            let next = Diagnosis.missingManifest(of: program, on: master)
            return HealthFinding(.down, part, on: master, "\(program) has no manifest", next: next)
        }
        return HealthFinding(
            .down,
            part,
            on: master,
            "\(program) does not run",
            next: Diagnosis.log(of: program, on: master)
        )
        .explained(by: .runtime, .kubelet, .apiServer)
    }
}

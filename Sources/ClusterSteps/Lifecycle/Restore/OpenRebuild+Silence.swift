import ClusterModel
import RunEngine

extension OpenRebuild {
    /// Refuses if an old master, or one of these members of an external etcd, may still be running.
    func requireSilence(
        _ plane: LostControlPlane,
        members: [(node: String, address: String)],
        _ facts: any FactReader,
        _ target: StepTarget
    ) async throws {
        let cluster = facts.cluster
        let elsewhere = plane.elsewhere + (await laterMasters(plane, facts, target)) + members
        if let unknown = poweredOff.first(where: { name in !elsewhere.contains { $0.node == name } }) {
            throw OperatorMessage(
                .usage,
                at: "--powered-off \(unknown)",
                "the backup has no such master at an address that the inventory lacks",
                state: "Nothing was changed",
                next: elsewhere.isEmpty
                    ? "leave out --powered-off" : "use --powered-off \(elsewhere.map(\.node).joined(separator: ","))"
            )
        }
        // The new masters may not have a tool for this check yet.
        let witnesses = target.present(
            cluster.hosts(in: .loadBalancer) + cluster.hosts(in: .master) + cluster.hosts(in: .worker).prefix(2)
        )
        for old in elsewhere {
            guard poweredOff.contains(old.node) else {
                throw OperatorMessage.refusal(
                    members.contains { $0 == old }
                        ? "the etcd member \(old.node) (\(old.address)) may still be running, and serve the API servers"
                        : "the old master \(old.node) (\(old.address)) may still be running, and serve the workers",
                    next:
                        "switch it off for good, then add --powered-off \(elsewhere.map(\.node).joined(separator: ","))"
                )
            }
            let found = await RemoteAnswer(from: old.address, in: cluster).asked(by: witnesses, facts)
            if let hearing = found.hearing {
                throw OperatorMessage.refusal(
                    "\(old.node) is not powered off: \(hearing.name) gets an answer from \(old.address)"
                )
            }
            guard found.wasAsked else {
                throw OperatorMessage.refusal(
                    "no host can tell whether \(old.node) is powered off",
                    next: "install curl on a master"
                )
            }
        }
        let endpoint = await RemoteAnswer(behind: plane.endpoint).asked(by: witnesses, facts)
        guard endpoint.wasAsked else {
            throw OperatorMessage.refusal(
                "no host can tell whether \(plane.endpoint) answers",
                next: "install curl on a master"
            )
        }
        if let hearing = endpoint.hearing {
            throw OperatorMessage.refusal(
                "an API server answers \(hearing.name) at \(plane.endpoint)",
                next: "find that master, and put it into the inventory: rollbook health"
            )
        }
    }

    /// The masters that joined after the backup, which HAProxy lists beside the masters in the backup.
    private func laterMasters(
        _ plane: LostControlPlane,
        _ facts: any FactReader,
        _ target: StepTarget
    ) async -> [(node: String, address: String)] {
        let known = Set(plane.members.map(\.address) + plane.successions.map(\.host.clusterAddress))
        var later: [String: String] = [:]
        for balancer in target.present(facts.cluster.hosts(in: .loadBalancer)) {
            guard
                case .seen(let state) = await UnboundFacts(facts).look(
                    at: HAProxyServers(facts.cluster.paths),
                    on: balancer.name
                )
            else { continue }
            let servers = state.servers.filter { $0.port == facts.cluster.apiPort && IPAddress($0.address) != nil }
            let pools = Set(servers.filter { known.contains($0.address) }.map(\.backend))
            for server in servers where pools.contains(server.backend) && !known.contains(server.address) {
                later[server.address] = server.name
            }
        }
        return later.sorted { $0.key < $1.key }.map { ($0.value, $0.key) }
    }
}

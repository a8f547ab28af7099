import ClusterModel

/// The repair of one host, while etcd has quorum.
extension RepairChoice {
    func repair(of seen: HostObservation, _ members: MemberStates) -> Repair? {
        let host = seen.host
        let state = members.states[host.name]
        let own = Repair.Scope(hosts: [host.name], parts: Repair.Scope.controlPlane.union([.host, .systemPods]))
        if seen.isSilent {
            return lost(host).map {
                Repair(
                    scope: Repair.Scope(hosts: [host.name], parts: [.host]),
                    advice: $0,
                    command: $1,
                    isConditional: true
                )
            }
        }
        if state == .reinstalled || damage.emptyHosts.contains(host.name) {
            let wasMember = members.isListed(host) || nodes?.node(of: host) != nil
            return Repair(
                scope: own,
                cause: (.down, .reinstalled, [host.name], Self.hostIsEmpty),
                advice: "Bring it into the cluster; no data is lost",
                command: host.has(.master) && !wasMember ? means.command("node-join") : replacement(of: host)
            )
        }
        func replaceMember(_ reason: ReplaceableGate.Reason) -> Repair.Command {
            means.command("etcd-member-replace", ["--host", host.name.text, "--reason", reason.rawValue])
        }
        let advice = "Replace the member; the others have all the data"
        switch state {
        case .empty:
            return Repair(
                scope: own,
                cause: (.down, .etcdData, [host.name], "its etcd data is gone"),
                advice: advice,
                command: replaceMember(.dead)
            )
        case .stray, .corrupt:
            let what = state == .stray ? "its etcd has started a cluster of its own" : "its etcd data is corrupt"
            let scope = Repair.Scope(parts: state == .stray ? [.etcdMembers, .apiServer, .unseen] : [.etcdMembers])
            return Repair(
                scope: scope,
                cause: (.down, .etcdData, [host.name], what),
                advice: advice,
                command: replaceMember(.badDisk)
            )
        case .failing:
            return Repair(
                scope: Repair.Scope(hosts: [host.name], parts: [.etcd]),
                advice: "If its data is damaged, replace the member; the others have all the data",
                command: replaceMember(.dead),
                isConditional: true
            )
        default: return nil
        }
    }

    private func lost(_ host: Host) -> (advice: String, command: Repair.Command)? {
        // A node that reports to the API is alive, and only SSH fails.
        if let nodes, let node = nodes.node(of: host), node.silence(at: nodes.clock) == nil { return nil }
        if host.has(.master) || host.role == .etcd {
            return (
                "If the host is lost, reinstall it or put a new one in its place; no data is lost",
                replacement(of: host)
            )
        }
        guard host.role == .worker, !cluster.etcdHosts.contains(host) else { return nil }
        return (
            "If the host is lost, remove it from the cluster",
            means.command("node-remove", ["--host", host.name.text, "--dead"])
        )
    }

    private func replacement(of host: Host) -> Repair.Command {
        means.command(host.has(.master) ? "master-replace" : "etcd-host-replace", ["--host", host.name.text])
    }
}

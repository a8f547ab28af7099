import ClusterModel
import RunEngine

extension DiscoveredCluster {
    /// Logs in to every host, and takes from it what the API does not know: the names of etcd hosts, and etcd's folder.
    mutating func checkMachines(against master: FirstMaster, _ hosts: any DraftHosts) async throws {
        let (cluster, cache) = try await hosts.open(draft)
        let ofNodes: [any Fact] = [HostAddresses(cluster.paths), CertificateAuthority(pki: master.pki)]
        let ofMembers: [any Fact] = [EtcdInstallation(paths: cluster.paths), MachineIdentity()]
        var wanted = cluster.hosts.filter(\.isNode).flatMap { host in ofNodes.map { FactRequest($0, on: host.name) } }
        wanted += cluster.etcdHosts.flatMap { host in ofMembers.map { FactRequest($0, on: host.name) } }
        wanted += cluster.hosts.filter { $0.has(.master) || $0.has(.etcd) }.map {
            FactRequest(RootAccess(), on: $0.name)
        }
        await cache.prefetch(wanted)
        let facts = cache.reader(of: cluster)
        var folders: [String] = []
        for host in cluster.hosts {
            do {
                if host.isNode, let sign = try await Self.signOfStranger(host, authority: master.authority, facts) {
                    let event = "it is left out, because the machine at \(host.ssh.address) \(sign)"
                    problems[host.name.text] = OperatorMessage(.refused, event)
                    draft.machines.removeAll { $0.name == host.name.text }
                    continue
                }
                try await noteOutputLog(of: host, facts)
                guard cluster.etcdHosts.contains(host) else { continue }
                folders.append(
                    try await facts.read(EtcdInstallation(paths: cluster.paths), on: host.name).dataDirectory
                )
                guard !host.isNode else { continue }
                name(member: host, try await facts.read(MachineIdentity(), on: host.name).expectedNodeName)
            } catch {
                problems[host.name.text] = error.message
            }
        }
        if let folder = folders.first(where: { $0.hasPrefix("/") }) { draft.paths.etcdData = folder }
    }

    /// The operator must know this before the first backup, because Rollbook cannot remove what sudo has logged.
    private mutating func noteOutputLog(of host: Host, _ facts: any FactReader) async throws(FactFailure) {
        guard host.has(.master) || host.has(.etcd) else { return }
        let access = try await facts.read(RootAccess(), on: host.name)
        guard let log = access.outputLog(of: host, in: facts.cluster) else { return }
        warnings.append("\(host.ssh.address): \(log.finding). As root there: \(log.remedy)")
    }

    /// What shows that the machine is not this node; nil if nothing does.
    ///
    /// From the admin machine, a private address may lead into another network, with another cluster.
    private static func signOfStranger(
        _ host: Host,
        authority: String?,
        _ facts: any FactReader
    ) async throws(FactFailure) -> String? {
        let paths = facts.cluster.paths
        let own = try await facts.read(HostAddresses(paths), on: host.name)
        if own.isKnown, let wanted = IPAddress(host.clusterAddress), own.places(wanted).isEmpty {
            return "does not have the node's address \(wanted)"
        }
        let found = try await facts.read(CertificateAuthority(pki: paths.pki), on: host.name).fingerprint
        guard let authority, found != authority else { return nil }
        return found == nil ? "has no \(paths.pki)/ca.crt" : "has the CA of another cluster"
    }

    /// The API server may know a member by another address than the Node that is the same machine.
    private mutating func name(member host: Host, _ name: String) {
        guard let index = draft.machines.firstIndex(where: { $0.name == host.name.text }), name != host.name.text else {
            return
        }
        if let node = draft.machines.firstIndex(where: { $0.name == name && $0.roles.first != .etcd }) {
            if !draft.machines[node].roles.contains(.etcd) { draft.machines[node].roles.append(.etcd) }
            draft.machines.remove(at: index)
        } else if isSafeName(name) {
            draft.machines[index].name = freeName(name)
        }
    }
}

import BackupStore
import ClusterModel
import RunEngine

/// The masters in a backup, and which master of the inventory replaces each.
struct LostControlPlane {
    struct Master {
        /// The master's name in the inventory at the time of the backup.
        let host: HostName
        /// The name of its Node, which kubeadm also gives to a static pod's member of etcd.
        var node: String
        let address: String
        let files: ArchivedFiles
        let apiServer: ComponentSettings
        let kubelet: ArchivedKubelet
        /// At most one of these two is set.
        var etcdPod: ComponentSettings?
        var etcdUnit: RebuiltEtcdUnit?
    }

    /// A master of the inventory, and the lost master whose files it gets.
    struct Succession {
        let host: Host
        let old: Master
        /// False if there are more new masters than lost masters with files; this host then only copies its settings from `old`.
        let takesItsPlace: Bool

        var node: String { takesItsPlace && old.host == host.name ? old.node : host.name.text.lowercased() }
        var isUnchanged: Bool { node == old.node && host.clusterAddress == old.address }
    }

    let manifest: Manifest
    let placeOfEtcd: EtcdOfBackup
    let successions: [Succession]
    /// The Node name and address of every master at the time of the backup, including masters without files in the backup.
    let members: [(node: String, address: String)]
    /// `ADDRESS:PORT`, where the workers look for the API.
    let endpoint: String

    init(backup: String, identity: String, _ facts: any FactReader, _ target: StepTarget) async throws {
        let paths = facts.cluster.paths
        manifest = try facts.view((any RestoreOutlook).self).backup(backup).manifest
        if let obstacle = manifest.rebuildObstacle(in: facts.cluster) {
            throw OperatorMessage.refusal(obstacle.why, next: obstacle.next)
        }
        placeOfEtcd = manifest.placeOfEtcd(in: facts.cluster) ?? .staticPods
        func savedNodes() async throws -> [String: [String]] {
            try await ChangesSinceBackup(backup, identity: identity, for: .rebuilt, facts, target).snapshot().nodes
        }
        var lost: [Master] = []
        for archive in manifest.archives where archive.kind == .master {
            let files = try await facts.files(of: archive, in: manifest.id, identity: identity)
            guard var master = try Self.master(in: files, placeOfEtcd, facts.cluster) else { continue }
            if master.node.isEmpty { master.node = Self.node(of: master, among: try await savedNodes()) }
            lost.append(master)
        }
        guard let first = lost.first,
            let server = first.files.text(of: paths.kubernetes + "/admin.conf")?.firstMatch(
                of: /server: *"?https:\/\/([^\s\/"]+)/
            )
        else {
            throw OperatorMessage(
                .refused,
                at: backup,
                "its manifests lack etcd's --name or the API server's --advertise-address, or its admin.conf names no server",
                next: Obstacle.rebuildByHand
            )
        }
        endpoint = String(server.1)
        let others = try await Self.withoutFiles(beside: lost, manifest, placeOfEtcd, facts.cluster, savedNodes)
        members = lost.map { ($0.node, $0.address) } + others
        successions = Self.pair(target.present(facts.cluster.hosts(in: .master)), with: lost)
        if placeOfEtcd == .units { try requireOldPlaces(in: facts.cluster) }
    }

    /// Returns nil for a master that was in the middle of a repair when the backup was taken.
    ///
    /// The name of its Node is empty if its files do not tell.
    private static func master(in files: ArchivedFiles, _ etcd: EtcdOfBackup, _ cluster: Cluster) throws -> Master? {
        func settings(_ program: String) throws -> ComponentSettings? {
            try files.text(of: "\(cluster.paths.kubernetes)/manifests/\(program).yaml").map {
                try ComponentSettings(manifest: $0, program: program)
            }
        }
        guard let host = files.archive.host, let apiServer = try settings("kube-apiserver"),
            let address = apiServer.flags["advertise-address"]?.last
        else { return nil }
        let kubelet = ArchivedKubelet(in: files)
        let named = kubelet.flags.values(of: "hostname-override").filter { !$0.contains("$") && !$0.contains("%") }
        let node = named.min()?.lowercased() ?? ""
        var master = Master(
            host: host,
            node: node,
            address: address,
            files: files,
            apiServer: apiServer,
            kubelet: kubelet
        )
        switch etcd {
        case .staticPods:
            guard let pod = try settings("etcd"), let member = pod.flags["name"]?.last else { return nil }
            (master.etcdPod, master.node) = (pod, member)
        case .units:
            guard cluster.etcdHosts.contains(where: { $0.name == host }), let unit = ArchivedUnit("etcd", in: files)
            else { break }
            master.etcdUnit = try RebuiltEtcdUnit(unit, in: files, of: apiServer)
        case .otherHosts: break
        }
        return master
    }

    /// `nodes` has the addresses of the backup's Nodes, by name.
    private static func node(of master: Master, among nodes: [String: [String]]) -> String {
        let name = master.host.text.lowercased()
        let byAddress = nodes.filter { $0.value.contains(master.address) }.keys.min()
        return nodes[name] != nil ? name : byAddress ?? nodes.keys.filter { $0.hasPrefix(name + ".") }.min() ?? name
    }

    /// The masters that the backup knows, but has no files of.
    private static func withoutFiles(
        beside lost: [Master],
        _ backup: Manifest,
        _ etcd: EtcdOfBackup,
        _ cluster: Cluster,
        _ savedNodes: () async throws -> [String: [String]]
    ) async throws -> [(node: String, address: String)] {
        let members = backup.etcd.members.map { (node: $0.name, address: $0.peerURLs.first?.hostOfURL ?? "") }
        switch etcd {
        case .staticPods:
            return members.filter { member in !member.node.isEmpty && !lost.contains { $0.node == member.node } }
        case .units:
            // A member may have an address of its own, so its name counts too.
            let others = members.filter { member in
                let texts = lost.flatMap { $0.etcdUnit?.unit.texts ?? [] }.flatMap(\.lines)
                let isNamed = texts.contains {
                    $0.firstMatch(of: /(?:ETCD_NAME=|--name[= ])"?([^\s"]+)/)?.1 == member.node[...]
                }
                return !member.node.isEmpty && !isNamed && !lost.contains { $0.address == member.address }
            }
            guard !others.isEmpty else { return [] }
            // Kubespray calls the members etcd1, etcd2 and so on.
            let nodes = try await savedNodes()
            return others.map { other in
                (nodes.filter { $0.value.contains(other.address) }.keys.min() ?? other.node, other.address)
            }
        case .otherHosts:
            let missed = backup.missing.map(\.host).uniqued.filter { name in
                !lost.contains { $0.host == name } && cluster.host(named: name)?.has(.master) != false
            }
            guard !missed.isEmpty else { return [] }
            // Of the hosts that the inventory no longer has, only a master has both a Node and files to back up.
            let nodes = try await savedNodes()
            return missed.compactMap { name in
                let node = name.text.lowercased()
                return (nodes[node]?.first ?? cluster.host(named: name)?.clusterAddress).map { (node, $0) }
            }
        }
    }

    /// Another tool has issued the certificates of such an etcd, for these names and addresses.
    private func requireOldPlaces(in cluster: Cluster) throws(OperatorMessage) {
        for succession in successions {
            let (host, old) = (succession.host, succession.old)
            let lacksUnit = cluster.etcdHosts.contains(host) && old.etcdUnit == nil
            if !succession.takesItsPlace || lacksUnit && old.host == host.name {
                throw .refusal(
                    "etcd ran as a systemd unit, and backup \(manifest.id) has no such unit of \(host.name)",
                    next:
                        "choose another backup; or remove \(host.name) from the inventory, and add it with your installer later"
                )
            }
            guard old.host != host.name || !succession.isUnchanged else { continue }
            throw .refusal(
                "etcd ran as a systemd unit, whose settings and certificates fit only \(old.host) at \(old.address)",
                next: "give \(host.name) (\(host.clusterAddress)) that name and that address"
            )
        }
    }

    /// Pairs new and lost masters by name, then by address, then in their order.
    static func pair(_ hosts: [Host], with lost: [Master]) -> [Succession] {
        var free = lost
        var taken: [HostName: Master] = [:]
        let rules: [(Host, Master) -> Bool] = [
            { $0.name == $1.host }, { $0.clusterAddress == $1.address }, { _, _ in true },
        ]
        for fits in rules {
            for host in hosts where taken[host.name] == nil {
                taken[host.name] = free.firstIndex { fits(host, $0) }.map { free.remove(at: $0) }
            }
        }
        return hosts.map { Succession(host: $0, old: taken[$0.name] ?? lost[0], takesItsPlace: taken[$0.name] != nil) }
    }

    func succession(of host: HostName) throws -> Succession {
        guard let found = successions.first(where: { $0.host.name == host }) else {
            throw OperatorMessage(.invalidInput, "it is for masters only")
        }
        return found
    }

    /// The new address of each lost master that has a successor.
    var addresses: [String: String] {
        Dictionary(successions.filter(\.takesItsPlace).map { ($0.old.address, $0.host.clusterAddress) }) { $1 }
    }

    /// The lost masters whose address no master of the inventory has, so that nothing shows that they were wiped.
    var elsewhere: [(node: String, address: String)] {
        members.filter { member in !successions.contains { $0.host.clusterAddress == member.address } }
    }

    /// The masters whose Node is not in the backup; a master that only has no files in the backup still has its Node there.
    var newcomers: [Succession] {
        successions.filter { succession in
            let hasOwnNode = !succession.takesItsPlace && members.contains { $0.node == succession.node }
            return succession.node != succession.old.node && !hasOwnNode
        }
    }

    /// The Nodes that no kubelet will report again.
    ///
    /// If a worker now has a lost master's name, that Node is not stale.
    func staleNodes(in cluster: Cluster) -> [String] {
        members.map(\.node).filter { node in
            let isUsedByMaster = successions.contains { $0.node == node }
            let isUsedByWorker = cluster.hosts(in: .worker).contains { $0.isCalled(node) && !$0.has(.master) }
            return !isUsedByMaster && !isUsedByWorker
        }
    }
}

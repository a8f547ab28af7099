import BackupStore
import ClusterModel
import RunEngine

/// The masters in a backup, and which master of the inventory replaces each.
struct LostControlPlane {
    struct Master {
        /// The master's name in the inventory at the time of the backup.
        let host: HostName
        /// The name of its Node, which kubeadm also gives to its member of etcd.
        let node: String
        let address: String
        let files: ArchivedFiles
        let apiServer: ComponentSettings
        let etcd: ComponentSettings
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
        var lost: [Master] = []
        for archive in manifest.archives where archive.kind == .master {
            lost +=
                try Self.master(in: await facts.files(of: archive, in: manifest.id, identity: identity), paths).map {
                    [$0]
                } ?? []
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
                next: "Docs/Recovery.md, \"Clusters that cannot be rebuilt\""
            )
        }
        endpoint = String(server.1)
        let listed = manifest.etcd.members.map { (node: $0.name, address: $0.peerURLs.first?.hostOfURL ?? "") }
        members =
            lost.map { ($0.node, $0.address) }
            + listed.filter { member in !member.node.isEmpty && !lost.contains { $0.node == member.node } }
        successions = Self.pair(target.present(facts.cluster.hosts(in: .master)), with: lost)
    }

    /// Returns nil for a master that was in the middle of a repair when the backup was taken.
    private static func master(in files: ArchivedFiles, _ paths: ClusterPaths) throws -> Master? {
        func settings(_ program: String) throws -> ComponentSettings? {
            try files.text(of: "\(paths.kubernetes)/manifests/\(program).yaml").map {
                try ComponentSettings(manifest: $0, program: program)
            }
        }
        guard let host = files.archive.host, let apiServer = try settings("kube-apiserver"),
            let etcd = try settings("etcd"),
            let node = etcd.flags["name"]?.last, let address = apiServer.flags["advertise-address"]?.last
        else { return nil }
        return Master(host: host, node: node, address: address, files: files, apiServer: apiServer, etcd: etcd)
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

extension String {
    /// Replaces each whole address that is a key of `addresses`, all in one pass, because two hosts may have swapped addresses.
    func replacing(addresses: [String: String]) -> String {
        // Match IPv6 first, so that its colons are not mistaken for the colon before a port.
        replacing(/[0-9A-Fa-f]*(?::[0-9A-Fa-f]*){2,7}(?![0-9A-Fa-f.:])|[0-9]+(?:\.[0-9]+){3,}/) {
            addresses[String($0.0)] ?? String($0.0)
        }
    }
}

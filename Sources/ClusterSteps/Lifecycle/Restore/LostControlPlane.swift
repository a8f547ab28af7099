import BackupStore
import ClusterModel
import RunEngine

/// The masters that a backup knew, and which master of the inventory takes the place of each.
struct LostControlPlane {
    struct Master {
        /// Its name in the inventory of that time.
        let host: HostName
        /// The name of its Node, which kubeadm also gives to its member of etcd.
        let node: String
        let address: String
        let files: ArchivedFiles
        let apiServer: ComponentSettings
        let etcd: ComponentSettings
    }

    /// A master of the inventory, and the lost one whose files it gets.
    struct Succession {
        let host: Host
        let old: Master
        /// False where there are more new masters than lost ones with files: it then only has its settings from `old`.
        let takesItsPlace: Bool

        var node: String { takesItsPlace && old.host == host.name ? old.node : host.name.text.lowercased() }
        var isUnchanged: Bool { node == old.node && host.clusterAddress == old.address }
    }

    let manifest: Manifest
    let successions: [Succession]
    /// Every master of that time, also one that gave the backup no files: the names of their Nodes, and their addresses.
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

    /// Nil for one that was halfway through some repair when the backup was taken.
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

    /// By name, then by address, then in their order.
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

    /// Lost masters whose address no master of the inventory has: nothing shows that those were wiped.
    var elsewhere: [(node: String, address: String)] {
        members.filter { member in !successions.contains { $0.host.clusterAddress == member.address } }
    }

    /// The masters whose Node the backup lacks; one that only gave the backup no files has its own.
    var newcomers: [Succession] {
        successions.filter { succession in
            let hasOwnNode = !succession.takesItsPlace && members.contains { $0.node == succession.node }
            return succession.node != succession.old.node && !hasOwnNode
        }
    }

    /// The Nodes that no kubelet will report again.
    ///
    /// A name that a worker has now is not the lost master's any more.
    func staleNodes(in cluster: Cluster) -> [String] {
        members.map(\.node).filter { node in
            let isUsedByMaster = successions.contains { $0.node == node }
            let isUsedByWorker = cluster.hosts(in: .worker).contains { $0.isCalled(node) && !$0.has(.master) }
            return !isUsedByMaster && !isUsedByWorker
        }
    }
}

extension String {
    /// With each whole address that `addresses` has replaced, all at once: two hosts may have swapped theirs.
    func replacing(addresses: [String: String]) -> String {
        // IPv6 first, so that its colons are not taken for those before a port.
        replacing(/[0-9A-Fa-f]*(?::[0-9A-Fa-f]*){2,7}(?![0-9A-Fa-f.:])|[0-9]+(?:\.[0-9]+){3,}/) {
            addresses[String($0.0)] ?? String($0.0)
        }
    }
}

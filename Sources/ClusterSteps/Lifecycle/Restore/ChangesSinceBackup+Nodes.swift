import BackupStore
import ClusterModel
import RunEngine

/// The nodes that the inventory and a backup do not have in common.
struct NodesSinceBackup {
    /// Hosts of the inventory whose Node the backup lacks.
    var joined: [Host] = []
    /// Nodes in the backup that match no host in the inventory.
    ///
    /// Rollbook never deletes these Nodes, because an inventory need not list every worker.
    var left: [String] = []

    var lines: [String] { [aboutJoined.map { "- " + $0 }, aboutLeft.map { "- " + $0 }].compactMap(\.self) }

    var aboutJoined: String? {
        guard !joined.isEmpty else { return nil }
        return "the backup has no Node of \(Self.some(joined.map(\.name.text))): their kubelets register again, "
            + "without the labels and taints that were set through the API. Reboot those that get another pod CIDR"
    }

    var aboutLeft: String? {
        guard !left.isEmpty else { return nil }
        return "the backup has Nodes that the inventory lacks (\(Self.some(left))): "
            + "for each that is gone, run kubectl delete node NAME afterwards"
    }

    private static func some(_ names: [String]) -> String {
        names.prefix(5).listed + (names.count > 5 ? " and \(names.count - 5) more" : "")
    }
}

extension ChangesSinceBackup {
    func nodes() async throws -> NodesSinceBackup {
        let saved = try await snapshot().nodes
        guard !saved.isEmpty else { return NodesSinceBackup() }
        let byAddress = Dictionary(saved.flatMap { name, addresses in addresses.map { ($0, name) } }) { $1 }
        var found = NodesSinceBackup()
        var unmatched = Set(saved.keys)
        for host in facts.cluster.nodes {
            let names = ([host.name] + host.otherNames).map(\.text)
            if let node = names.first(where: { saved[$0] != nil }) ?? byAddress[host.clusterAddress] {
                unmatched.remove(node)
            } else if !target.without.contains(host.name), isNew(host) {
                found.joined.append(host)
            }
        }
        // `rebuild.nodes` replaces the Nodes of the lost masters.
        if controlPlane == .rebuilt {
            unmatched.subtract(backup.etcd.members.map(\.name))
            unmatched.subtract(backup.archives.filter { $0.kind == .master }.compactMap(\.host?.text))
        }
        found.left = unmatched.sorted()
        return found
    }

    /// If a master's files are in the backup, the master existed then, and has no Node on purpose.
    private func isNew(_ host: Host) -> Bool {
        guard host.has(.master) else { return true }
        return controlPlane != .rebuilt && !backup.archives.contains { $0.kind == .master && $0.host == host.name }
    }
}

package import ClusterModel
import Cryptography
import RunEngine
import YAMLParser

/// An inventory of Rollbook made from one of Ansible's or Kubespray's, and what did not come along.
///
/// Nothing is guessed: what has no clear place is reported, and the text is to be checked as any other inventory.
package struct ImportedInventory: Sendable, Hashable {
    /// The inventory file, format 1.
    package let text: String
    /// What did not come along: one line each, in the order of the source.
    package let leftOut: [String]
    /// What came along under another name or in another form.
    package let changed: [String]
    package let hostCount: Int

    /// Names of groups by what their hosts are, with `_` for `-` and in small letters.
    private static let groups: [Role: Set<String>] = [
        .master: [
            "kube_control_plane", "kube_master", "kube_masters", "control_plane", "controlplane", "masters", "master",
            "k8s_master", "k8s_masters",
        ],
        .worker: [
            "kube_node", "kube_nodes", "kube_worker", "kube_workers", "workers", "worker", "nodes", "node",
            "k8s_worker",
            "k8s_workers",
        ],
        .loadBalancer: ["loadbalancers", "load_balancers", "loadbalancer", "load_balancer", "haproxy", "lb", "lbs"],
        .etcd: ["etcd"],
    ]
    /// Kubespray's `cluster_name` is the DNS domain of Services, which few operators change.
    private static let usualName = "cluster.local"
    private static let bastions: Set<String> = ["bastion", "bastions"]

    /// - Throws: `invalidInput` when no group is recognised as the masters.
    package init(_ source: AnsibleInventory, id: String?, from file: String) throws(OperatorMessage) {
        let variables = try AnsibleVariables(source, from: file)
        func members(_ names: Set<String>) -> [String] {
            source.hosts.map(\.name).filter { variables.groups(of: $0).contains { names.contains(Self.plain($0)) } }
        }
        func members(_ role: Role) -> [String] { members(Self.groups[role] ?? []) }
        let masters = members(.master)
        guard let master = masters.first else {
            let names = source.groups.map(\.name).filter { $0 != "all" && $0 != "ungrouped" }
            throw OperatorMessage(
                .invalidInput,
                at: file,
                "no group of it is known as the masters: \(names.joined(separator: ", "))",
                next: "name the group kube_control_plane or masters, and import again"
            )
        }
        var report = source.remarks
        let known = Dictionary(
            source.hosts.map { ($0.name, ImportedHost($0, variables.variables(of: $0))) },
            uniquingKeysWith: { first, _ in first }
        )
        var machines = ImportedMachines(known)
        for name in masters { machines.place(name, as: .master) }
        for name in members(.worker) where !machines.place(name, as: .worker) {
            report.append("group of workers: \(name) has a role already")
        }
        for role in [Role.loadBalancer, .etcd] { for name in members(role) { machines.place(name, as: role) } }
        machines.settleEtcd()
        machines.addJumps(through: members(Self.bastions))

        for host in source.hosts where machines.isPlaced(host.name) { report += known[host.name]?.leftOut ?? [] }
        for group in source.groups {
            for (key, value) in group.variables.sorted(by: { $0.key < $1.key })
            where !ImportedHost.understood.contains(key) {
                report.append(ImportedHost.leftOut(key, value, of: "group \(group.name)"))
            }
        }
        report += source.hosts.filter { !machines.isPlaced($0.name) }.map {
            "host \($0.name): is in no group that is a role"
        }

        let settings = source.hosts.first { $0.name == master }.map { variables.variables(of: $0) } ?? [:]
        let cluster = ImportedCluster(settings, of: master, addresses: machines.addresses)
        var changed = machines.remarks + Self.doubts(about: members(.worker).filter { !masters.contains($0) }, source)
        let wanted: String
        if let named = id ?? cluster.name, id != nil || named != Self.usualName {
            wanted = named
            if Self.identifier(named) != named {
                changed.append("cluster '\(named)': is called \(Self.identifier(named)) here")
            }
        } else {
            wanted = Self.uniqueID(of: machines)
            changed.append("cluster: has no name of its own, and is called \(wanted) here; --id gives it another")
        }
        self.changed = changed
        report += cluster.leftOut
        if source.isOfKubespray { report += Kubespray.remarks(on: settings, of: master) }
        if cluster.vip == nil { report.append("no VIP: give cluster.vip, if there is one") }
        var draft = InventoryDraft(id: Self.identifier(wanted), machines: machines.drafted)
        draft.topology = machines.isEtcdExternal ? .external : .stacked
        (draft.vip, draft.apiPort, draft.loadBalancerPort) = (cluster.vip, cluster.apiPort, cluster.loadBalancerPort)
        (draft.networks, draft.paths) = (cluster.networks, cluster.paths)
        let comment = "Made by `rollbook inventory import` from \(file). Check it: rollbook inventory check FILE"
        text = InventoryText(draft, comment: comment).text
        leftOut = report
        hostCount = machines.count
    }

    private static func plain(_ group: String) -> String { group.lowercased().replacing("-", with: "_") }

    /// The hosts that are workers only through a group of all nodes, such as `[nodes:children]` with the masters in it.
    private static func doubts(about workers: [String], _ source: AnsibleInventory) -> [String] {
        func isNamed(_ group: String, for role: Role) -> Bool { groups[role]?.contains(plain(group)) == true }
        let roleNames = groups.values.joined()
        return source.groups.filter { all in
            isNamed(all.name, for: .worker) && all.children.contains { isNamed($0, for: .master) }
        }.flatMap { all in
            source.groups.filter { all.children.contains($0.name) && !roleNames.contains(plain($0.name)) }
                .flatMap { group in
                    workers.filter(group.hosts.contains).map {
                        "host \($0): is written as a worker, because its group \(group.name) is part of \(all.name); "
                            + "if it is a master, move it to masters:"
                    }
                }
        }
    }

    /// Clusters with one id share their lock and their folder of backups, so the id comes from where the masters are.
    private static func uniqueID(of machines: ImportedMachines) -> String {
        let places = machines.drafted.filter { $0.roles.first == .master }.map { master in
            ([master.address, master.login.port ?? "22"] + (master.login.jump ?? [])).joined(separator: " ")
        }
        let digest = SHA256.hash(data: Array(places.sorted().joined(separator: "\n").utf8))
        return "cluster-" + digest.hexadecimal.prefix(6)
    }

    /// What may name a cluster or a host: small letters, digits, `.` and `-`.
    static func identifier(_ text: String, limit: Int = 63) -> String {
        let kept = text.lowercased().map {
            $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "." || $0 == "-") ? $0 : "-"
        }
        let labels = String(kept).split(separator: ".").map { label in
            label.split(separator: "-").joined(separator: "-")
        }
        let name = String(labels.filter { !$0.isEmpty }.joined(separator: ".").prefix(limit))
        let trimmed = String(name.reversed().drop { $0 == "-" || $0 == "." }.reversed())
        return trimmed.isEmpty ? "imported" : trimmed
    }
}

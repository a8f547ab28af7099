import ClusterModel
import YAMLParser

/// Makes one host of all entries that mean one machine.
///
/// A load balancer with the address of a master is that master, whatever it is called there, and so is a member of etcd. Two
/// nodes are two machines: if they share an address, or entries of one group do, that is a typo, and `checkHosts` says so.
struct Machines {
    private(set) var hosts: [HostDraft] = []
    private var byName: [HostName: Int] = [:]
    private var byEndpoint: [Endpoint: Int] = [:]
    private let log: ProblemLog

    init(_ entries: [HostDraft], log: ProblemLog) {
        self.log = log
        for entry in entries { take(entry) }
    }

    /// Gives a role to a host that is listed elsewhere and only named here.
    mutating func add(_ role: Role, toHostNamed name: Located<String>) {
        guard let index = hosts.firstIndex(where: { $0.isCalled(name.value) }) else {
            let near = nearest(to: name.value.lowercased(), among: hosts.map(\.name.value.text))
            log.error(
                "'\(name.value.shortened)' is not a host of this inventory",
                at: name.mark,
                suggestion: near.map { "did you mean '\($0)'?" } ?? "write its name and address"
            )
            return
        }
        hosts[index].roles.insert(role)
    }

    private mutating func take(_ entry: HostDraft) {
        if let index = machine(of: entry) {
            let known = hosts[index]
            if known.name.value == entry.name.value, !known.roles.isDisjoint(with: Role.nodes), entry.isNode {
                log.warning(
                    "host '\(entry.name.value)' is listed as a master and as a worker; it is worked on once, as a master",
                    at: entry.name.mark,
                    suggestion: "remove it from 'workers'"
                )
            }
            let (main, other) = entry.role.outweighs(known.role) ? (entry, known) : (known, entry)
            hosts[index] = main.joined(by: other, log)
            for name in [entry.name.value] where byName[name] == nil { byName[name] = index }
            return
        }
        hosts.append(entry)
        if byName[entry.name.value] == nil { byName[entry.name.value] = hosts.count - 1 }
        if byEndpoint[Endpoint(entry)] == nil { byEndpoint[Endpoint(entry)] = hosts.count - 1 }
    }

    private func machine(of entry: HostDraft) -> Int? {
        if let index = byName[entry.name.value] {
            let known = hosts[index]
            let isThere =
                known.address.value == entry.address.value
                && (entry.ssh.port == nil || entry.ssh.port?.value == known.ssh.port?.value)
            return isThere && !known.roles.contains(entry.role) ? index : nil
        }
        guard let index = byEndpoint[Endpoint(entry)] else { return nil }
        let known = hosts[index]
        let areNodes = entry.isNode && !known.roles.isDisjoint(with: Role.nodes)
        return areNodes || known.roles.contains(entry.role) ? nil : index
    }
}

/// Where one connects to; the port is nil when the host has the common one.
struct Endpoint: Hashable, CustomStringConvertible {
    let address: HostAddress
    let port: Int?

    init(_ host: HostDraft) { (address, port) = (host.address.value, host.ssh.port?.value) }

    var description: String { port.map { "\(address) port \($0)" } ?? address.description }
}

extension Role {
    /// A machine is one of these at most.
    fileprivate static let nodes: Set<Role> = [.master, .worker]

    fileprivate func outweighs(_ other: Role) -> Bool {
        Role.byWeight.first { $0 == self || $0 == other } == self && self != other
    }
}

extension HostDraft {
    fileprivate var isNode: Bool { Role.nodes.contains(role) }

    /// This host with what another entry says of it; what both say must be the same.
    fileprivate func joined(by other: HostDraft, _ log: ProblemLog) -> HostDraft {
        var host = self
        host.roles.formUnion(other.roles)
        if host.roles.contains(.master) { host.roles.remove(.worker) }
        for name in [other.name.value] + other.otherNames
        where name != self.name.value && !host.otherNames.contains(name) {
            host.otherNames.append(name)
        }
        host.clusterAddress = clusterAddress ?? other.clusterAddress
        host.labels.merge(other.labels) { own, _ in own }
        if ssh.isSilent { host.ssh = other.ssh }
        if !ssh.isSilent, !other.ssh.isSilent, !ssh.saysTheSame(as: other.ssh) {
            let later = max(name.mark, other.name.mark)
            log.error(
                "'\(name.value)' at line \(min(name.mark, other.name.mark).line) is the same machine, with another 'ssh'",
                at: later,
                suggestion: "write 'ssh' in one of both places"
            )
        }
        return host
    }
}

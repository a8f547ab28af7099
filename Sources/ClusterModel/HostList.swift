/// The hosts of a cluster in their order, with indexes: each step of each host asks for some of them, and there may be thousands.
///
/// It is stored as the plain list.
final class HostList: Sendable, Hashable, Codable {
    let all: [Host]
    let byRole: [Role: [Host]]
    let nodes: [Host]
    let hasIPv6Address: Bool
    /// Positions in `all`.
    let byName: [HostName: Int]
    let byAnyName: [String: Int]

    init(_ hosts: [Host]) {
        all = hosts
        byRole = Dictionary(uniqueKeysWithValues: Role.allCases.map { role in (role, hosts.filter { $0.has(role) }) })
        nodes = hosts.filter(\.isNode)
        hasIPv6Address = hosts.contains { $0.clusterAddress.contains(":") }
        byName = Dictionary(hosts.enumerated().map { ($1.name, $0) }, uniquingKeysWith: min)
        let names = hosts.enumerated().flatMap { position, host in host.names.map { ($0.text, position) } }
        byAnyName = Dictionary(names, uniquingKeysWith: min)
    }

    convenience init(from decoder: any Decoder) throws {
        self.init(try decoder.singleValueContainer().decode([Host].self))
    }

    func encode(to encoder: any Encoder) throws { try all.encode(to: encoder) }

    static func == (left: HostList, right: HostList) -> Bool { left === right || left.all == right.all }

    func hash(into hasher: inout Hasher) { hasher.combine(all.count) }
}

import ClusterModel

/// The nodes in the API server's order, with indexes, because a plan looks up the node of each host several times.
///
/// It is stored as the plain list.
struct NodeList: Codable, Sendable, Hashable {
    let all: [NodeEntry]
    /// Positions in `all`.
    private let byName: [String: Int]
    private let byAddress: [String: Int]

    init(_ nodes: [NodeEntry]) {
        all = nodes
        byName = Dictionary(nodes.enumerated().map { ($1.name.lowercased(), $0) }, uniquingKeysWith: min)
        let addresses = nodes.enumerated().flatMap { position, node in node.addresses.map { (Self.key($0), position) } }
        byAddress = Dictionary(addresses, uniquingKeysWith: min)
    }

    init(from decoder: any Decoder) throws { self.init(try decoder.singleValueContainer().decode([NodeEntry].self)) }

    func encode(to encoder: any Encoder) throws { try all.encode(to: encoder) }

    /// The node of a host, matched by name or else by address.
    func node(of host: Host) -> NodeEntry? {
        let named = host.names.compactMap { byName[$0.text] }.min()
        let position = named ?? [host.clusterAddress, host.ssh.address].compactMap { byAddress[Self.key($0)] }.min()
        return position.map { all[$0] }
    }

    /// Equal for all spellings of one address.
    private static func key(_ address: String) -> String { IPAddress(address)?.description ?? address.lowercased() }
}

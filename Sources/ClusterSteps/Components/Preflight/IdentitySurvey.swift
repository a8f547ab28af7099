import ClusterModel
import RunEngine

/// Which hosts have each host name, machine id, product_uuid and MAC.
struct IdentitySurvey: Survey {
    enum Identifier: Hashable {
        case hostname(String)
        case machineID(String)
        case product(String)
        case mac(String)
    }

    /// The hosts that have one identifier.
    struct Owners {
        fileprivate var names: [HostName] = []
        /// Whether each of them already works: it has joined a cluster, or is not a node.
        fileprivate(set) var areInUse = true

        /// Nil if the host is the only one; all clones of one image can have it, so the list is cut.
        func others(than host: HostName) -> String? {
            let named = names.prefix(9).filter { $0 != host }.prefix(8).map(\.text)
            let more = names.count - 1 - named.count
            return named.isEmpty ? nil : named.joined(separator: ", ") + (more > 0 ? " and \(more) more" : "")
        }
    }

    private(set) var owners: [Identifier: Owners] = [:]
    /// Names the hosts that could not be asked.
    let remark: String

    init(_ facts: any FactReader) async {
        let reading = await SharedReading(facts, of: facts.cluster.hosts) { _ in MachineIdentity() }
        remark = reading.remark
        for (host, identity) in reading.known {
            var identifiers: [Identifier] = [.hostname(identity.hostname.lowercased()), .machineID(identity.machineID)]
            if let product = identity.comparableProduct { identifiers.append(.product(product)) }
            identifiers += identity.nics.map { .mac($0.address) }
            for identifier in identifiers.uniqued {
                owners[identifier, default: Owners()].names.append(host.name)
                if host.isNode, !identity.hasJoined { owners[identifier]?.areInUse = false }
            }
        }
    }
}

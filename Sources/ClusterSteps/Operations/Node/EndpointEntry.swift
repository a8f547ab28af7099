import ClusterModel
import RunEngine

/// What a new node needs so that the API's name leads to this cluster.
struct EndpointEntry {
    /// Empty where the endpoint is an address.
    let name: String
    /// For `/etc/hosts`; nil where the name resolves as it should.
    let address: String?

    /// `isInUse` is true for the name of a cluster that exists, which may lead to more than the inventory knows.
    ///
    /// - Throws: a refusal if the name of a new cluster leads elsewhere.
    init(for endpoint: String, on host: HostName, isInUse: Bool, _ facts: any FactReader) async throws {
        let cluster = facts.cluster
        guard !endpoint.isEmpty, IPAddress(endpoint) == nil else {
            (name, address) = ("", nil)
            return
        }
        name = endpoint
        let lookup = EndpointAddress(command: RemoteCommand(Script.endpointAddress, [endpoint]))
        let found = try await facts.read(lookup, on: host).uniqued
        let own = cluster.frontAddresses
        // The name is all that is known of a load balancer outside of the inventory.
        let hasNoFront = cluster.vip == nil && cluster.hosts(in: .loadBalancer).isEmpty
        let isExcused = cluster.policy(of: CheckResolution.name).severity != .fail

        if found.contains(where: { one in own.contains { IPAddress.areSame($0, one) } }) {
            address = nil
        } else if found.isEmpty || endpoint == cluster.defaultEndpoint {
            // Rollbook's default name is never in DNS, so that answer comes from a wildcard in the search domain.
            address = own.first
        } else if isInUse || hasNoFront || isExcused {
            address = nil
        } else {
            throw OperatorMessage.refusal(
                "\(endpoint), the API's name, resolves to \(found.listed) on this host, not to \(own.listed)",
                next: "correct it in DNS or /etc/hosts; if that address leads to the API, add to the inventory: "
                    + "preflight: { resolution: { severity: warn } }"
            )
        }
    }

    var change: PlannedChange? {
        address.map { PlannedChange("put \(name) into /etc/hosts as \($0), and into cloud-init's templates of it") }
    }
}

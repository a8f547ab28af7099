import ClusterModel

extension Cluster {
    /// A name in the top-level domain that is reserved for private use.
    var defaultEndpoint: String { "api.\(id).internal" }

    /// Where clients reach the API: the VIP, else the load balancers, else the masters.
    var frontAddresses: [String] {
        let balancers = hosts(in: .loadBalancer)
        return vip.map { [$0] } ?? (balancers.isEmpty ? hosts(in: .master) : balancers).map(\.clusterAddress)
    }
}

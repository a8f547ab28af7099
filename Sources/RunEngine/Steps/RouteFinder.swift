package import ClusterModel

/// Finds the hops from the versions that a cluster has to a wanted one, for an input with `laterHops`.
package protocol RouteFinder: Sendable {
    func facts(in cluster: Cluster) -> [FactRequest]

    /// At least one hop; the last of `named` is the destination, and the others are on the way.
    ///
    /// - Throws: `OperatorMessage` where a version cannot be chosen.
    func hops(
        through named: [WantedVersion],
        without: [HostName],
        _ facts: any FactReader
    ) async throws -> [KubernetesVersion]
}

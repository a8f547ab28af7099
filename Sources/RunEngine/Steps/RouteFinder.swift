package import ClusterModel

/// Finds the minor versions between a cluster's current version and a wanted one, for an input with `laterHops`.
package protocol RouteFinder: Sendable {
    func facts(in cluster: Cluster) -> [FactRequest]

    /// At least one version; the last of `named` is the destination, and the others come before it.
    ///
    /// - Throws: `OperatorMessage` where a version cannot be chosen.
    func hops(
        through named: [WantedVersion],
        without: [HostName],
        _ facts: any FactReader
    ) async throws -> [KubernetesVersion]
}

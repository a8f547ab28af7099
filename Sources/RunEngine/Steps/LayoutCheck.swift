package import ClusterModel

/// Compares a runbook's `needs` with the way the cluster is built, before any step is planned.
package protocol LayoutCheck: Sendable {
    func facts(for needs: [ClusterNeed], in cluster: Cluster) -> [FactRequest]

    /// Returns the cluster as it really runs, and what the plan must say about that.
    ///
    /// - Throws: a refusal for the first need that is not met.
    func check(
        _ needs: [ClusterNeed],
        without: [HostName],
        _ facts: any FactReader
    ) async throws(OperatorMessage) -> (cluster: Cluster, notes: [String])
}

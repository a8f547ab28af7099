package import ClusterModel

/// Finds out what works in a cluster, for the comparison before and after a run's changes.
package protocol HealthSource: Sendable {
    /// The hosts to ask after the turn of `batch`.
    ///
    /// Their number must not grow with the cluster, or a run would contact the square of its hosts.
    func hosts(toAskAfter batch: [HostName], in cluster: Cluster) -> Set<HostName>

    /// Contacts only `hosts`, and reports no other host as unreachable.
    func snapshot(of cluster: Cluster, asking hosts: Set<HostName>) async -> HealthSnapshot

    /// The same for the time between two turns: it may lack warnings, and does not read again what `known` has just read.
    func quickSnapshot(
        of cluster: Cluster,
        asking hosts: Set<HostName>,
        reusing known: FactCache?
    ) async -> HealthSnapshot
}

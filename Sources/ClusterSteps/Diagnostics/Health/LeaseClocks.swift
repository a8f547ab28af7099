import ClusterModel

/// A lease has its holder's time in it, so one that looks old may only come from a clock that is behind.
///
/// Kubernetes itself goes by whether the lease changes, and so does a second look.
extension ClusterNodes.Value {
    private var staleNodes: [NodeEntry] { nodes.filter { $0.isReady && $0.silence(at: clock) != nil } }
    private var stalePrograms: [String] { leases.keys.filter { !Leadership.isFresh($0, self) }.sorted() }

    /// The seconds within which the holders of all leases that look old would renew them; nil if none does.
    var secondsToRenew: Int? { !staleNodes.isEmpty ? 12 : stalePrograms.isEmpty ? nil : 4 }

    /// Counts the leases as fresh that have changed since `earlier`, and returns the names of their holders' hosts.
    mutating func creditRenewals(since earlier: Self) -> [String] {
        let before = Dictionary(earlier.nodes.map { ($0.name, $0.renewed) }) { first, _ in first }
        let behind = staleNodes.filter { before[$0.name] != $0.renewed }.map(\.name)
        let programs = stalePrograms.filter { earlier.leases[$0] != leases[$0] }
        for index in nodes.indices where behind.contains(nodes[index].name) { nodes[index].renewed = clock }
        for program in programs { leases[program] = clock }
        return (behind + programs.compactMap { leaders?[$0] }).uniqued
    }
}

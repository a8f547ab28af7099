import ClusterModel

/// A lease contains its holder's time, so a lease can look old only because the holder's clock is behind.
///
/// Kubernetes checks whether the lease changes. Rollbook does the same by reading the leases a second time.
extension ClusterNodes.Value {
    private var staleNodes: [NodeEntry] { nodes.filter { $0.isReady && $0.silence(at: clock) != nil } }
    private var stalePrograms: [String] { leases.keys.filter { !Leadership.isFresh($0, self) }.sorted() }

    /// The seconds within which the holders would renew all leases that look old; nil if no lease looks old.
    var secondsToRenew: Int? { !staleNodes.isEmpty ? 12 : stalePrograms.isEmpty ? nil : 4 }

    /// A kubelet renews its lease every 10 s, whereas node-lease-loop.sh adds only milliseconds for a kubelet that is cut off.
    private static func isRenewal(from earlier: UTCMoment?, to later: UTCMoment?) -> Bool {
        guard let earlier, let later else { return earlier != later }
        return abs(later.milliseconds - earlier.milliseconds) >= 1000
    }

    /// Counts the leases that have changed since `earlier` as fresh, and returns the host names of their holders.
    mutating func creditRenewals(since earlier: Self) -> [String] {
        let before = Dictionary(earlier.nodes.map { ($0.name, $0.renewed) }) { first, _ in first }
        let behind = staleNodes.filter { Self.isRenewal(from: before[$0.name] ?? nil, to: $0.renewed) }.map(\.name)
        let programs = stalePrograms.filter { earlier.leases[$0] != leases[$0] }
        var credited = nodes
        for index in credited.indices where behind.contains(credited[index].name) { credited[index].renewed = clock }
        nodes = credited
        for program in programs { leases[program] = clock }
        return (behind + programs.compactMap { leaders?[$0] }).uniqued
    }
}

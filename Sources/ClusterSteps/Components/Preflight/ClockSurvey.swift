import ClusterModel
import RunEngine

/// The clocks of all hosts that could be measured.
struct ClockSurvey: Survey {
    /// In the order of the inventory.
    private let clocks: [(host: HostName, offset: HostClock.Offset)]
    /// The two ends of all offsets, each sorted.
    private let earliest: [Int64]
    private let latest: [Int64]
    /// Names the hosts that could not be asked.
    let remark: String

    init(_ facts: any FactReader) async {
        let reading = await SharedReading(facts, of: facts.cluster.hosts) { _ in HostClock() }
        remark = reading.remark
        clocks = reading.known.compactMap { host, clock in clock.offset.map { (host.name, $0) } }
        earliest = clocks.map(\.offset.least).sorted()
        latest = clocks.map(\.offset.most).sorted()
    }

    /// How many clocks one of them is compared with.
    var others: Int { clocks.count - 1 }

    /// How many clocks are for certain at least `limit` away from this one.
    func count(apartFrom own: HostClock.Offset, atLeast limit: Duration) -> Int {
        let behind = Self.count(in: latest, upTo: own.least - limit.milliseconds)
        let ahead = earliest.count - Self.count(in: earliest, upTo: own.most + limit.milliseconds - 1)
        return behind + ahead
    }

    /// The first of those, and how far this clock is ahead of it.
    func first(apartFrom own: HostClock.Offset, atLeast limit: Duration) -> (host: HostName, ahead: Duration)? {
        for (host, theirs) in clocks {
            guard let ahead = own.certainlyAhead(of: theirs) else { continue }
            if ahead >= limit || ahead <= .zero - limit { return (host, ahead) }
        }
        return nil
    }

    private static func count(in sorted: [Int64], upTo limit: Int64) -> Int {
        var (low, high) = (0, sorted.count)
        while low < high {
            let middle = (low + high) / 2
            if sorted[middle] <= limit { low = middle + 1 } else { high = middle }
        }
        return low
    }
}

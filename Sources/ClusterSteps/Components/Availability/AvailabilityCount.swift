package import ClusterModel

/// The results of a client that kept reading and writing through the VIP.
package struct AvailabilityCount: Codable, Sendable, Hashable {
    package struct Requests: Codable, Sendable, Hashable {
        package let sent: Int
        package let failed: Int
        /// The longest time between two successes, in milliseconds; about 200 in a healthy cluster.
        package let longestGap: Int

        package static let none = Requests(sent: 0, failed: 0, longestGap: 0)

        package init(sent: Int, failed: Int, longestGap: Int) {
            self.sent = sent
            self.failed = failed
            self.longestGap = longestGap
        }

        fileprivate func adding(_ other: Requests) -> Requests {
            Requests(
                sent: sent + other.sent,
                failed: failed + other.failed,
                longestGap: max(longestGap, other.longestGap)
            )
        }
    }

    package private(set) var seconds: Int
    package private(set) var reads: Requests
    package private(set) var writes: Requests
    /// Reads of an aggregated API; nil if the cluster has none.
    package var aggregated: Requests?
    /// The name of the aggregated API, such as `metrics.k8s.io/v1beta1`.
    package var aggregatedAPI: String?
    /// The failed requests that no earlier step of the run has in its output; nil for none.
    package var failures: [FailedRequests]?
    /// What is missing from the count, and why.
    package var note: String?

    static let nothing = AvailabilityCount(seconds: 0, reads: .none, writes: .none)

    package init(seconds: Int, reads: Requests, writes: Requests) {
        self.seconds = seconds
        self.reads = reads
        self.writes = writes
    }

    /// Reads what `availability.sh` reports; nil for anything else.
    ///
    /// That is `seconds N`, `read SENT FAILED GAP`, `write SENT FAILED GAP`, perhaps `behind SENT FAILED GAP API`, a line `failed …`
    /// for each failed request, and `clock MILLISECONDS`. `now` is the admin machine's time, which the journal also uses.
    package init?(_ text: String, at now: UTCMoment) {
        let lines = text.lines
        func words(after head: String) -> [String] {
            Array(lines.first { $0.hasPrefix(head + " ") }?.words.dropFirst() ?? [])
        }
        func requests(_ head: String) -> Requests? {
            let numbers = words(after: head).prefix(3).compactMap { Int($0) }
            return numbers.count == 3 ? Requests(sent: numbers[0], failed: numbers[1], longestGap: numbers[2]) : nil
        }
        guard let seconds = words(after: "seconds").first.flatMap({ Int($0) }), let reads = requests("read"),
            let writes = requests("write")
        else { return nil }
        self.init(seconds: seconds, reads: reads, writes: writes)
        aggregated = requests("behind")
        aggregatedAPI = words(after: "behind").last
        let hostClock = words(after: "clock").first.flatMap { Int64($0) } ?? now.milliseconds
        let failed = lines.compactMap { FailedRequests(line: $0, shiftedBy: now.milliseconds - hostClock) }
        failures = FailedRequests.folded(failed)
    }

    /// Adds up the numbers of both counts, and keeps only the failures of `self`.
    func adding(_ other: AvailabilityCount) -> AvailabilityCount {
        var sum = self
        sum.seconds += other.seconds
        sum.reads = reads.adding(other.reads)
        sum.writes = writes.adding(other.writes)
        sum.aggregated = other.aggregated.map { $0.adding(aggregated ?? .none) } ?? aggregated
        sum.aggregatedAPI = aggregatedAPI ?? other.aggregatedAPI
        return sum
    }

    package var isEmpty: Bool { reads.sent + writes.sent == 0 }

    package var text: String {
        guard !isEmpty else { return "nothing was measured" }
        func summary(_ requests: Requests, _ word: String) -> String {
            let gap = "\(requests.longestGap / 1000).\(requests.longestGap % 1000 / 100) s"
            return "\(requests.failed) of \(requests.sent) \(word) failed, longest gap \(gap)"
        }
        let behind = aggregated.map { "; \(summary($0, "reads of \(aggregatedAPI ?? "an aggregated API")"))" } ?? ""
        return "\(summary(reads, "reads")); \(summary(writes, "writes"))\(behind)"
    }
}

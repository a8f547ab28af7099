import ClusterModel
import RunEngine

/// An etcd member's recent activity, from its log and from two samples of its counters.
struct EtcdActivity: ChangingFact {
    static let name = "etcd.activity"
    /// How many seconds of the log count.
    static let window: Int64 = 15 * 60

    let command: RemoteCommand

    init(_ paths: ClusterPaths) {
        let arguments = [paths.kubernetes]
        let firstSample = Discovery("found_counters", Script.discoverCounters, arguments, isKept: false)
        command = RemoteCommand(Script.etcdActivity, arguments).using(.etcd(pki: paths.pki), firstSample)
    }

    struct Value: Codable, Sendable, Hashable {
        /// The terms in which the member saw a leader elected.
        var terms: [UInt64] = []
        /// The number of WAL syncs that took more than a second.
        var stalls = 0
        /// The count since the member started; nil if it serves no metrics over HTTP.
        var failedProposals: Int?
        /// The count between the two samples.
        var failingProposals = 0
        /// The mean duration of the syncs between the two samples; nil if there were none.
        var syncMicroseconds: Int?
        var electionMilliseconds = 1000
        /// The mean since the member started, by the peer's id.
        var roundTripMicroseconds: [String: Int] = [:]
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        guard let now = Int64(try output.line("clock")) else { throw IncompleteAnswer(section: "clock") }
        let recent = try output.rows("log").filter { row in
            row.count > 1 && UTCMoment(rfc3339: row[0]).map { now - $0.seconds <= Self.window } == true
        }
        let (before, after) = (Self.samples(try output.rows("before")), Self.samples(try output.rows("after")))
        func growth(_ name: String) -> Double { before[name].flatMap { old in after[name].map { $0 - old } } ?? 0 }

        var value = Value()
        value.terms = Set(recent.filter { $0[1] == "election" }.compactMap { UInt64($0.last ?? "") }).sorted()
        value.electionMilliseconds = Int(try output.line("election")) ?? value.electionMilliseconds
        value.stalls = recent.count { $0[1] == "slow" }
        value.failedProposals = after["etcd_server_proposals_failed_total"].map { Int($0) }
        value.failingProposals = max(0, Int(growth("etcd_server_proposals_failed_total")))
        let syncs = "etcd_disk_wal_fsync_duration_seconds"
        value.syncMicroseconds = Self.mean(growth(syncs + "_sum"), of: growth(syncs + "_count"))
        let trips = "etcd_network_peer_round_trip_time_seconds"
        for (name, sum) in after where name.hasPrefix(trips + "_sum{") {
            let peer = String(name.split(separator: "\"").dropFirst().first ?? "")
            value.roundTripMicroseconds[peer] = Self.mean(sum, of: after[name.replacing("_sum{", with: "_count{")] ?? 0)
        }
        return value
    }

    private static func mean(_ seconds: Double, of count: Double) -> Int? {
        count >= 1 && seconds >= 0 ? Int(seconds / count * 1_000_000) : nil
    }

    private static func samples(_ rows: [[String]]) -> [String: Double] {
        rows.reduce(into: [:]) { samples, row in
            if row.count == 2, let number = Double(row[1]), (0...1e12).contains(number) { samples[row[0]] = number }
        }
    }
}

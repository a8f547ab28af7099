package import ClusterModel
import FoundationEssentials
package import RunEngine

/// A request through the VIP that failed, or several in a row that failed in the same way.
package struct FailedRequests: Codable, Sendable, Hashable {
    package enum Kind: String, Codable, Sendable { case read, write, aggregatedRead }

    package let kind: Kind
    /// When the first request was sent, by the admin machine's clock.
    package let from: UTCMoment
    /// When the last request failed.
    package private(set) var until: UTCMoment
    package private(set) var count = 1
    /// The HTTP status; 0 when there was no answer.
    package let status: Int
    /// The error from the API server or curl for the first request.
    package let error: String

    /// These two limits keep the output small enough to be stored in the journal itself, where views read it.
    private static let mostEntries = 30
    private static let longestError = 120

    /// Reads `failed END r|w|a STATUS SECONDS TEXT`; the text is an API server's `Status` object, or curl's message.
    init?(line: String, shiftedBy shift: Int64) {
        let words = line.split(separator: " ", maxSplits: 5).map(String.init)
        let kinds: [String: Kind] = ["r": .read, "w": .write, "a": .aggregatedRead]
        guard words.count >= 4, words[0] == "failed", let end = Int64(words[1]), let kind = kinds[words[2]],
            let status = Int(words[3])
        else { return nil }
        let seconds = words.count > 4 ? Double(words[4]) ?? 0 : 0
        let took = (0...3600).contains(seconds) ? Int64(seconds * 1000) : 0
        self.kind = kind
        self.status = status
        from = UTCMoment(milliseconds: end + shift - took)
        until = UTCMoment(milliseconds: end + shift)
        error = String(Self.message(in: words.count > 5 ? words[5] : "").prefix(Self.longestError))
    }

    private static func message(in text: String) -> String {
        struct Status: Decodable { let message: String }
        let status = try? JSONDecoder().decode(Status.self, from: Data(text.utf8))
        return (status?.message ?? text).words.joined(separator: " ")
    }

    /// Merges consecutive failures into one entry, in order of time; nil if there are none.
    static func folded(_ all: [FailedRequests]) -> [FailedRequests]? {
        var entries: [FailedRequests] = []
        for next in all.sorted(by: { $0.from < $1.from }) {
            if let index = entries.lastIndex(where: { $0.kind == next.kind }), entries[index].isContinued(by: next) {
                entries[index].until = next.until
                entries[index].count += next.count
            } else {
                entries.append(next)
            }
        }
        return entries.isEmpty ? nil : Array(entries.prefix(mostEntries))
    }

    /// Requests are 0.2 s apart, so a success in between makes the pause twice that; curl's messages differ in their milliseconds.
    private func isContinued(by next: FailedRequests) -> Bool {
        next.from.milliseconds - until.milliseconds < 400 && next.status == status
            && next.error.filter { !$0.isNumber } == error.filter { !$0.isNumber }
    }

    /// As `3 writes failed in 7.1 s: HTTP 500, etcdserver: request timed out`.
    package var text: String {
        let noun = kind == .aggregatedRead ? "aggregated read" : kind.rawValue
        let tenths = (until.milliseconds - from.milliseconds) / 100
        let why = [status == 0 ? "no answer" : "HTTP \(status)", error].filter { !$0.isEmpty }.listed
        return "\(count) \(noun)\(count == 1 ? "" : "s") failed in \(tenths / 10).\(tenths % 10) s: \(why)"
    }

    /// The failures in the output of a step; empty unless the step measures availability.
    package static func recorded(in output: JSONValue, of step: PlannedStep) -> [FailedRequests] {
        switch step.kind {
        case ReportAvailability.kind: (try? output.decode(AvailabilityCount.self))?.failures ?? []
        case MeasureAvailability.kind:
            (try? output.decode(MeasureAvailability.Output.self))?.relieved?.count.failures ?? []
        default: []
        }
    }
}

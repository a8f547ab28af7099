import Foundation
import TestSupport
import Testing

/// What clients of the VIP noticed, measured without Rollbook by `Tests/Lab/clients`.
struct Clients {
    private struct Event {
        /// Seconds since 1970.
        let span: ClosedRange<Double>
        let kind: Substring
        let result: Substring

        var seconds: Double { span.upperBound - span.lowerBound }
    }

    private let requests: [Event]
    private let elections: [Event]
    /// Of kube-vip's addresses, which resets the requests that are open.
    private let moves: [Event]

    private init(_ lines: [Substring]) {
        let events = lines.compactMap { line -> Event? in
            let words = line.split(separator: " ", maxSplits: 3)
            guard words.count == 4, let start = Double(words[0]), let end = Double(words[1]) else { return nil }
            return Event(span: start...max(start, end), kind: words[2], result: words[3])
        }
        requests = events.filter { !["leader", "move"].contains($0.kind) }.sorted {
            $0.span.upperBound < $1.span.upperBound
        }
        elections = events.filter { $0.kind == "leader" }
        moves = events.filter { $0.kind == "move" }
    }

    /// Measures while `body` runs.
    static func during(
        dense: Bool = false,
        busy: Bool = false,
        fromPod: Bool = false,
        ofService: Bool = false,
        _ body: @Sendable @escaping () async throws -> Void
    ) async throws -> Self {
        let modes =
            (dense ? ["dense"] : []) + (busy ? ["busy"] : []) + (fromPod ? ["pod"] : [])
            + (ofService ? ["service"] : [])
        let clients = Lab.here.helper("clients", modes)
        let answer = try await clients.run { running in
            try await running.line(with: " write ")
            if fromPod { try await running.line(with: " pod ok") }
            try await body()
            try running.kill()
        }
        return Self(answer.lines)
    }

    /// Runs `body`, and expects no failed request except where etcd's leader changes, or kube-vip moves an address.
    ///
    /// `fromPod` adds a client that uses the Service `kubernetes` from worker2, which must stay up then.
    static func undisturbed(
        by title: String,
        busy: Bool = false,
        fromPod: Bool = false,
        ofService: Bool = false,
        _ body: @Sendable @escaping () async throws -> Void
    ) async throws {
        let seen = try await during(busy: busy, fromPod: fromPod, ofService: ofService, body)
        print("clients, \(title): \(seen.summary)")
        Figure.note("gap outside leader changes, \(title)", seconds: seen.longestGapOutsideElections)
        #expect(seen.firstWrite != nil, "\(title): no write succeeded")
        for event in seen.failures {
            let when = Date(timeIntervalSince1970: event.span.lowerBound).formatted(.iso8601)
            let text = "\(when) \(event.kind), \(tenths(event.seconds)): \(event.result)"
            if seen.isAtElection(event) {
                print("  at a leader change: \(text)")
            } else if event.kind != "pod", seen.moves.contains(where: { $0.span.overlaps(event.span) }) {
                print("  at a move of the VIP: \(text)")
            } else {
                Issue.record("\(title): \(text)")
            }
        }
    }

    /// When the first write succeeded.
    var firstWrite: Date? {
        requests.first { $0.kind == "write" && $0.result == "ok" }.map {
            Date(timeIntervalSince1970: $0.span.upperBound)
        }
    }

    private var failures: [Event] { requests.filter { $0.result != "ok" } }

    /// From one success to the next of the same kind.
    private var gaps: [Event] {
        Dictionary(grouping: requests.filter { $0.result == "ok" }, by: \.kind).flatMap { kind, good in
            zip(good, good.dropFirst()).map {
                Event(span: $0.span.upperBound...$1.span.upperBound, kind: kind, result: "gap")
            }
        }
    }

    private func isAtElection(_ event: Event) -> Bool { elections.contains { $0.span.overlaps(event.span) } }

    private var longestGapOutsideElections: Double { gaps.filter { !isAtElection($0) }.map(\.seconds).max() ?? 0 }

    /// Of writes that end in this span, in seconds, changes of the leader included.
    func longestGap(in span: ClosedRange<Double> = 0...Double.infinity) -> Double {
        gaps.filter { $0.kind == "write" && span.contains($0.span.upperBound) }.map(\.seconds).max() ?? .infinity
    }

    /// How many requests of a kind failed, as `1 of 517`.
    func failed(_ kind: String) -> String {
        "\(failures.count { $0.kind == kind }) of \(requests.count { $0.kind == kind })"
    }

    var summary: String {
        let seconds = (requests.last?.span.upperBound ?? 0) - (requests.first?.span.lowerBound ?? 0)
        return "\(Int(seconds)) s, \(failures.count) of \(requests.count) requests failed"
            + (requests.contains { $0.kind == "pod" } ? " (from a pod: \(failed("pod"))), " : ", ")
            + "longest gap \(Self.tenths(longestGapOutsideElections)) outside \(elections.count) leader changes"
            + (moves.isEmpty
                ? "" : ", \(Self.tenths(gaps.map(\.seconds).max() ?? 0)) with them; \(moves.count) moves of addresses")
    }

    private static func tenths(_ seconds: Double) -> String { "\((seconds * 10).rounded() / 10) s" }
}

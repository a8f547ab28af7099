package import ClusterModel
package import Journal

/// What a run's journal says about the applications on the hosts that it changed.
package struct ApplicationHistory: Sendable {
    private enum Kind: String {
        case before = "applications.before"
        case unread = "applications.unread"
        case outages = "applications.outages"
        case count = "applications.count"
    }

    /// One note's share of a list, because a whole one may not fit into a record.
    private struct Piece: Codable {
        static let size = 16

        let number: Int
        let count: Int
        let about: JSONValue
        let items: [JSONValue]
    }

    /// In the order in which the turns began.
    private(set) var baselines: [TurnBaseline] = []
    /// Only turns that were compared have an entry.
    private(set) var outages: [Turn: [ApplicationOutage]] = [:]
    /// The turns that began without a baseline.
    private var unread: Set<Turn> = []
    /// What a recovery found at its end.
    package private(set) var count: ApplicationCount?
    private var unfinishedList: [JSONValue] = []
    private var starts: [StepID: UTCMoment] = [:]

    package init(_ records: [JournalRecord]) {
        for record in records {
            switch record.event {
            case .note(let note): try? add(note)
            case .stepIntent(let intent) where starts[intent.step] == nil: starts[intent.step] = record.time
            default: continue
            }
        }
    }

    mutating func add(_ note: Note) throws {
        guard let kind = Kind(rawValue: note.kind) else { return }
        let piece = try note.detail.decode(Piece.self)
        unfinishedList = (piece.number == 1 ? [] : unfinishedList) + piece.items
        guard piece.number == piece.count else { return }
        let list = JSONValue.array(unfinishedList)
        switch kind {
        case .before:
            var baseline = try piece.about.decode(TurnBaseline.self)
            baseline.pods = try list.decode([TurnBaseline.Pods].self)
            baselines = baselines.filter { $0.turn != baseline.turn } + [baseline]
        case .unread: unread.insert(try piece.about.decode(Turn.self))
        case .outages: outages[try piece.about.decode(Turn.self)] = try list.decode([ApplicationOutage].self)
        case .count:
            count = ApplicationCount(
                total: try piece.about.decode(Int.self),
                lacking: try list.decode([ApplicationCount.Shortfall].self)
            )
        }
    }

    static func notes(of baseline: TurnBaseline) throws -> [Note] {
        var head = baseline
        head.pods = []
        return try notes(.before, about: head, baseline.pods)
    }

    static func notes(unread turn: Turn) throws -> [Note] { try notes(.unread, about: turn, [String]()) }

    static func notes(of outages: [ApplicationOutage], in turn: Turn) throws -> [Note] {
        try notes(.outages, about: turn, outages)
    }

    static func notes(of count: ApplicationCount) throws -> [Note] {
        try notes(.count, about: count.total, count.lacking)
    }

    private static func notes(_ kind: Kind, about: some Encodable, _ items: [some Encodable]) throws -> [Note] {
        let count = max(1, (items.count + Piece.size - 1) / Piece.size)
        return try (0..<count).map { index in
            let share = try items.dropFirst(index * Piece.size).prefix(Piece.size).map { try JSONValue(encoding: $0) }
            let piece = Piece(number: index + 1, count: count, about: try JSONValue(encoding: about), items: share)
            return Note(kind: kind.rawValue, detail: try JSONValue(encoding: piece))
        }
    }

    /// All outages of one application in a run.
    package struct Downtime: Sendable, Hashable {
        package let application: WorkloadName
        package var hosts: [HostName] = []
        package var duration = Duration.zero
        /// Whether an outage may have begun at any time of its turn.
        package var isUpperBound = false
        package var isOver = true
    }

    /// Whether the run had turns, and all of them were compared.
    package var isComplete: Bool {
        !baselines.isEmpty && unread.isEmpty && baselines.allSatisfy { outages[$0.turn] != nil }
    }

    /// The worst first.
    package func downtimes(in plan: Plan) -> [Downtime] {
        var found: [WorkloadName: Downtime] = [:]
        for baseline in baselines {
            for outage in outages[baseline.turn] ?? [] {
                let cause = plan.steps.first {
                    $0.stage >= baseline.turn.stage && $0.host == outage.host && $0.kind == outage.cause
                }
                let start = outage.from ?? cause.flatMap { starts[$0.id] }
                // No step of the run has evicted the pod, so somebody else has deleted it.
                if outage.cause != nil, start == nil, outage.application.kind == "Pod" { continue }
                var downtime = found[outage.application] ?? Downtime(application: outage.application)
                downtime.hosts = (downtime.hosts + [outage.host]).uniqued
                downtime.isUpperBound = downtime.isUpperBound || start == nil
                downtime.isOver = outage.until != nil
                // Kubernetes records whole seconds.
                if let until = outage.until {
                    downtime.duration += .seconds(max(1, until.seconds - (start ?? baseline.moment).seconds))
                }
                found[outage.application] = downtime
            }
        }
        return found.values.sorted {
            ($0.isOver ? 1 : 0, $1.duration, $0.application) < ($1.isOver ? 1 : 0, $0.duration, $1.application)
        }
    }
}

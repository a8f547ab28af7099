package import ClusterModel
package import Journal

/// What a run's journal says about the cluster's health before and after it.
package struct HealthHistory: Sendable {
    /// The name under which comparisons appear among the gates.
    package static let gate = "health"

    /// The kinds of the notes that hold snapshots.
    enum Moment: String {
        case before = "health.before"
        case after = "health.after"
    }

    /// One note's share of a snapshot, because a whole one may not fit into a record.
    private struct Piece: Codable {
        static let size = 16
        static let longestText = 200

        let number: Int
        let count: Int
        let findings: [HealthSnapshot.Finding]
        let unverified: [FindingName]
    }

    private static let ignoreKind = "ignore"

    /// Nil until the run is about to make its first change.
    package private(set) var before: HealthSnapshot?
    /// The comparison that stopped the run, or the one at its end.
    package private(set) var after: HealthSnapshot?
    /// What `resume --ignore` has named.
    private var ignored: [String] = []
    /// The steps that started after the last comparison that found nothing worse.
    private(set) var uncomparedSteps: [StepID] = []

    package init(_ records: [JournalRecord]) {
        var partial = HealthSnapshot()
        for record in records {
            switch record.event {
            case .stepIntent(let intent): uncomparedSteps.append(intent.step)
            case .stageGate(let gate) where gate.gate == Self.gate && gate.passed: uncomparedSteps = []
            case .note(let note) where note.kind == Self.ignoreKind:
                ignored += (try? note.detail.decode([String].self)) ?? []
            case .note(let note):
                guard let moment = Moment(rawValue: note.kind), let piece = try? note.detail.decode(Piece.self) else {
                    continue
                }
                if piece.number == 1 { partial = HealthSnapshot() }
                partial.findings += piece.findings
                partial.unverified += piece.unverified
                guard piece.number == piece.count else { continue }
                if moment == .before { before = partial } else { after = partial }
            default: continue
            }
        }
    }

    /// What is wrong after the run and was not before it, except on hosts that the plan removes.
    package func newFindings(in plan: Plan) -> [HealthSnapshot.Finding] {
        guard let before, let after else { return [] }
        let removed = (plan.health?.except ?? []).map { FindingName(nil, on: $0) }
        return after.findings(newSince: before, ignoring: Set(removed))
    }

    /// All that the operator has named with `--ignore`, for the plan or for a resume.
    package func ignoredNames(in plan: Plan) -> IgnoredNames {
        IgnoredNames(IgnoredNames(among: plan.inputs).names + ignored)
    }

    package static func note(ignoring names: [String]) -> Note {
        Note(kind: ignoreKind, detail: .array(names.map(JSONValue.string)))
    }

    static func notes(of snapshot: HealthSnapshot, _ moment: Moment) throws -> [Note] {
        let longest = max(snapshot.findings.count, snapshot.unverified.count, 1)
        let count = (longest + Piece.size - 1) / Piece.size
        return try (0..<count).map { index in
            let findings = snapshot.findings.dropFirst(index * Piece.size).prefix(Piece.size).map { finding in
                let what = String(finding.what.unicodeScalars.prefix(Piece.longestText))
                return HealthSnapshot.Finding(finding.name, finding.state, what)
            }
            let unverified = Array(snapshot.unverified.dropFirst(index * Piece.size).prefix(Piece.size))
            let piece = Piece(number: index + 1, count: count, findings: findings, unverified: unverified)
            return Note(kind: moment.rawValue, detail: try JSONValue(encoding: piece))
        }
    }
}

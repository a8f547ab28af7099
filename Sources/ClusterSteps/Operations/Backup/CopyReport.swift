import BackupStore
import ClusterModel

/// The report of `backup.copy`, which lists every removal even if the step fails.
struct CopyReport {
    private var outcomes: [(place: HostName, outcome: Copier.Outcome)] = []
    /// The errors of places that could not be listed, or did not accept a copy.
    private var failures: [String] = []

    mutating func add(_ outcome: Copier.Outcome, at place: HostName) { outcomes.append((place, outcome)) }

    mutating func addFailure(_ reason: String, at place: HostName) { failures.append("\(place): \(reason)") }

    var output: CopyBackup.Output {
        let places = outcomes.map { place, outcome in
            CopyBackup.Output.Place(
                name: place,
                sent: outcome.sent.map(\.text),
                removed: outcome.removed.map(\.text),
                kept: outcome.kept,
                withheld: outcome.withheld,
                leftAlone: outcome.leftAlone.isEmpty ? nil : outcome.leftAlone
            )
        }
        let notes = removals + reservations
        return CopyBackup.Output(places: places, note: notes.isEmpty ? nil : notes.joined(separator: "; "))
    }

    /// Nil if every place matches its policy.
    var problem: OperatorMessage? {
        let occupied = outcomes.flatMap { place, outcome in
            outcome.notSent.map { "\(place): the folder \($0.id) is taken: \($0.why)" }
        }
        let stuck = outcomes.compactMap { place, outcome in
            outcome.notRemoved.map { "\(place): \($0.id) cannot be removed: \($0.why)" }
        }
        let reasons = (failures + occupied + stuck).joined(separator: "; ")
        func message(_ event: String, state: String, next: String) -> OperatorMessage {
            OperatorMessage(
                .partial,
                "\(event): \(reasons)",
                state: ([state] + removals).joined(separator: "; "),
                next: next
            )
        }
        if !occupied.isEmpty {
            return message(
                "backups were not copied to every place",
                state: "The backup is published here, and those folders were not touched",
                next: "move them away, or give 'to:' in the inventory a folder that only Rollbook writes to"
            )
        }
        if !failures.isEmpty {
            return message(
                "backups were not copied to every place",
                state: "The backup is published here; the next backup updates those places",
                next: "rollbook backups list"
            )
        }
        guard !stuck.isEmpty else { return nil }
        return message(
            "old copies were not removed",
            state: "The backup was copied to every place",
            next: "if the place forbids deleting, give it 'retention: none' in the inventory"
        )
    }

    private var removals: [String] {
        outcomes.filter { !$0.outcome.removed.isEmpty }.map { place, outcome in
            "removed from \(place): \(outcome.removed.map(\.text).listed)"
        }
    }

    /// Notes on copies that are kept although the policies do not require them.
    private var reservations: [String] {
        var texts: [String] = []
        for (place, outcome) in outcomes {
            if let why = outcome.withheld { texts.append("nothing removed from \(place): \(why)") }
            guard let first = outcome.leftAlone.first else { continue }
            let more = outcome.leftAlone.count > 1 ? " and \(outcome.leftAlone.count - 1) more" : ""
            texts.append("left alone at \(place): \(first.id) (\(first.why))\(more)")
        }
        return texts
    }
}

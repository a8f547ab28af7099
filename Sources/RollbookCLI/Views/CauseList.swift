import ClusterModel
import ClusterSteps

/// The findings of `health` as rows of place and text: each cause once, its effects below it, then the next command.
struct CauseList {
    private let health: ClusterHealth
    private let isVerbose: Bool

    /// The limits at which the list and the overview fit on one screen.
    private static let mostCauses = 5
    private static let mostEffects = 4
    private static let mostHosts = 3

    init(_ health: ClusterHealth, isVerbose: Bool) {
        self.health = health
        self.isVerbose = isVerbose
    }

    /// The sections that have rows.
    var sections: [(title: String, rows: [(String, String)])] {
        let causes = health.causes
        let ofFindings = HealthFinding.Severity.allCases.map { severity in
            let own = causes.filter { $0.severity == severity }
            let (shown, more) = cut(own, at: Self.mostCauses)
            return (
                title: severity.rawValue,
                rows: shown.flatMap(rows) + more.map { ("", "and \($0) more causes: --verbose") }
            )
        }
        let points = health.singlePoints.uniqued.flatMap { [($0.hosts[0].text, $0.what), ("", "  next: \($0.next)")] }
        let silenced = HealthPart.optional.compactMap { part in
            health.silenced.first { $0.finding.part == part }.map { (part.rawValue, $0.reason) }
        }
        return (ofFindings + [("cannot lose", points), ("silenced", silenced)]).filter { !$0.rows.isEmpty }
    }

    private func rows(_ cause: HealthCause) -> [(String, String)] {
        // Effects on the whole cluster come before effects on single hosts.
        let effects = cause.effects.filter(\.hosts.isEmpty) + cause.effects.filter { !$0.hosts.isEmpty }
        let (shown, more) = cut(effects, at: Self.mostEffects)
        let lines = shown.map { effect in
            let isElsewhere = !effect.hosts.isEmpty && effect.hosts != cause.cause.hosts
            return "so: \(isElsewhere ? place(of: effect) + ": " : "")\(effect.what)"
        }
        let below =
            lines + more.map { "and \($0) more effects: --verbose" } + ["next: \(cause.cause.advice)"]
            + (cause.cause.command.map { ["run:  \($0)"] } ?? [])
        return [(place(of: cause.cause), cause.cause.what)] + below.map { ("", "  " + $0) }
    }

    private func place(of line: HealthCause.Line) -> String {
        guard !line.hosts.isEmpty else { return "cluster" }
        let (shown, more) = cut(line.hosts.map(\.text), at: Self.mostHosts)
        return shown.joined(separator: ", ") + more.map { " and \($0) more" }.joined()
    }

    /// The first items, and the number of the others if there are any.
    private func cut<Item>(_ all: [Item], at most: Int) -> (shown: [Item], more: [Int]) {
        isVerbose || all.count <= most ? (all, []) : (Array(all.prefix(most)), [all.count - most])
    }
}

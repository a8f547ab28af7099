import RunEngine

/// The runbooks under one heading.
struct RunbookGroup {
    let title: String
    let runbooks: [Runbook]

    /// The groups of the shipped runbooks, with the three main jobs first.
    private static let known: KeyValuePairs = [
        "backup": "Back up", "upgrade": "Upgrade", "recovery": "Recover", "maintenance": "Check and maintain",
        "certificates": "Certificates and keys", "configuration": "Configure", "nodes": "Create and resize",
    ]

    /// Other groups follow by name, and runbooks without a group come last.
    static func all(of runbooks: [Runbook]) -> [RunbookGroup] {
        let own = Set(runbooks.compactMap(\.help.group)).subtracting(known.map(\.key)).sorted()
        let titles: [(key: String?, title: String)] = known.map { ($0, $1) } + own.map { ($0, $0) } + [(nil, "Other")]
        return titles.map { key, title in RunbookGroup(title: title, runbooks: runbooks.filter { $0.help.group == key })
        }
        .filter { !$0.runbooks.isEmpty }
    }
}

package import ClusterModel

/// One cause with all that follows from it; the same finding on several hosts is one cause.
package struct HealthCause: Sendable {
    /// Findings that differ only in their host.
    package struct Line: Sendable {
        package fileprivate(set) var findings: [HealthFinding]

        package var what: String { findings[0].what }
        package var next: String { findings[0].next }
        package var advice: String { findings[0].advice }
        package var command: String? { findings[0].command }
        package var hosts: [HostName] { findings.compactMap(\.host).uniqued }
    }

    package fileprivate(set) var cause: Line
    package fileprivate(set) var effects: [Line] = []

    package var findings: [HealthFinding] { cause.findings + effects.flatMap(\.findings) }

    /// The severity of the worst finding.
    package var severity: HealthFinding.Severity {
        let present = Set(findings.map(\.severity))
        return HealthFinding.Severity.allCases.first(where: present.contains) ?? .slow
    }

    /// Groups findings by their root causes, in the order in which the causes were found.
    static func all(of findings: [HealthFinding]) -> [HealthCause] {
        let roots = roots(of: findings)
        var causes: [HealthCause] = []
        var places: [String: Int] = [:]
        for (index, finding) in findings.enumerated() where roots[index] == index {
            if let place = places[finding.what] {
                causes[place].cause.findings.append(finding)
            } else {
                places[finding.what] = causes.count
                causes.append(HealthCause(cause: Line(findings: [finding])))
            }
        }
        for (index, finding) in findings.enumerated() where roots[index] != index {
            if let place = places[findings[roots[index]].what] { causes[place].add(effect: finding) }
        }
        return causes
    }

    private mutating func add(effect: HealthFinding) {
        if let place = effects.firstIndex(where: { $0.what == effect.what }) {
            effects[place].findings.append(effect)
        } else {
            effects.append(Line(findings: [effect]))
        }
    }

    /// For each finding, the index of the finding at the end of its chain of suspects.
    private static func roots(of findings: [HealthFinding]) -> [Int] {
        // For each suspect, the index of the first finding that matches it.
        var fitting: [HealthFinding.Suspect: Int] = [:]
        for (index, finding) in findings.enumerated().reversed() {
            for host in [finding.host, nil] {
                for subject in [finding.subject, nil] {
                    fitting[HealthFinding.Suspect(finding.part, on: host, subject: subject)] = index
                }
            }
        }
        var parents: [Int: Int] = [:]
        func root(of index: Int) -> Int { parents[index].map(root) ?? index }
        for (index, finding) in findings.enumerated() {
            // Two findings may suspect each other; then the second one is the cause.
            parents[index] = finding.suspects.lazy.compactMap { fitting[$0] }.first { root(of: $0) != index }
        }
        return findings.indices.map(root)
    }
}

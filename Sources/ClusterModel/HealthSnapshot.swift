/// What `health` found at one moment, in the form that a run compares and records.
package struct HealthSnapshot: Sendable, Hashable, Codable {
    package struct Finding: Sendable, Hashable, Codable {
        package enum State: String, Sendable, Hashable, Codable {
            case down
            /// A pod of the system is not ready yet, for too short a time to call it down.
            case starting
            /// The part could not be checked, so it may work.
            case unknown
            /// The part works, but should be fixed.
            case warning
        }

        package let name: FindingName
        package let state: State
        package let what: String

        package init(_ name: FindingName, _ state: State, _ what: String) {
            self.name = name
            self.state = state
            self.what = what
        }
    }

    /// Each cause comes before its effects.
    package var findings: [Finding]
    /// What was not seen to work, besides the findings themselves: parts that could not be checked, and all parts of a failed host.
    package var unverified: [FindingName]
    /// Why the cluster is not seen to be up; a journal does not keep this.
    package var outages: [String] = []
    /// The reads that failed although their hosts answer, so that a second try may work; a journal does not keep this.
    package var unread: [String] = []
    /// Whether cluster DNS answers no node, which some networks intend; a journal does not keep this.
    package var isDNSSilent = false
    /// How many Nodes the cluster has; a journal does not keep this.
    package var nodes = 0

    /// If one of these parts is down, nothing else on its host can be expected to work.
    package static let foundations: Set<HealthPart> = [.host, .runtime, .kubelet, .node]
    package static let controlPlane: Set<HealthPart> = [
        .etcd, .etcdData, .etcdLeader, .etcdMembers, .apiServer, .scheduler, .controllerManager,
    ]

    package init(findings: [Finding] = [], unverified: [FindingName] = []) {
        self.findings = findings
        self.unverified = unverified
    }

    /// The findings about parts that worked in `earlier`, except those that `ignored` covers.
    package func findings(newSince earlier: HealthSnapshot, ignoring ignored: Set<FindingName> = []) -> [Finding] {
        let excused = ignored.union(earlier.unverified)
        let reported = Set(earlier.findings.map(\.name))
        // A part that only had a warning did work, so its failure is new.
        let failed = Set(earlier.findings.filter { $0.state != .warning }.map(\.name))
        return findings.filter { finding in
            let known = finding.state == .warning ? reported : failed
            // An application has a baseline of its own, from just before its host's turn.
            if finding.name.part == .application { return !finding.name.isCovered(by: ignored) }
            return !known.contains(finding.name) && !finding.name.isCovered(by: excused)
        }
    }
}

extension [HealthSnapshot.Finding] {
    /// One line for each finding; findings that differ only in their host share a line.
    package var lines: [String] {
        let hosts = Dictionary(grouping: self, by: \.what).mapValues { $0.compactMap(\.name.host).uniqued }
        return map(\.what).uniqued.map { what in
            let names = hosts[what] ?? []
            let more = names.count > 3 ? " and \(names.count - 3) more" : ""
            return names.isEmpty ? what : "\(names.prefix(3).map(\.text).joined(separator: ", "))\(more): \(what)"
        }
    }

    /// The first lines in one sentence.
    package var summary: String {
        let lines = lines
        let more = lines.count > 3 ? ["and \(counted(lines.count - 3, "more finding"))"] : []
        return (lines.prefix(3) + more).joined(separator: "; ")
    }
}

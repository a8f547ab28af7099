import ClusterModel
import RunEngine

/// What would break in an upgrade to a version, plus warnings.
struct Readiness {
    /// Something that stops the upgrade, unless the input `ignore` has its name.
    struct Finding: Hashable {
        let name: String
        let text: String
        let next: String
    }

    let destination: KubernetesVersion
    /// In the order in which they were found; the same finding on several hosts is one entry.
    private(set) var findings: [(finding: Finding, hosts: [HostName])] = []
    private(set) var remarks: [String] = []
    /// What could not be read, with the reason, and on which hosts.
    private var unseen: [(what: String, hosts: [HostName])] = []

    init(for destination: KubernetesVersion) { self.destination = destination }

    /// The releases that a component of this version still has to go through.
    func releases(after version: KubernetesVersion) -> [KubernetesRelease] {
        KubernetesRelease.between(version.minor, and: destination.minor)
    }

    /// Whether a rule that starts with that minor version is new for a component of this version.
    func reaches(_ minor: Int, from version: KubernetesVersion) -> Bool {
        version.minor < minor && minor <= destination.minor
    }

    mutating func refuse(_ name: String, on host: HostName? = nil, _ text: String, next: String) {
        let finding = Finding(name: name, text: text, next: next)
        guard let index = findings.firstIndex(where: { $0.finding == finding }) else {
            return findings.append((finding, host.map { [$0] } ?? []))
        }
        if let host, !findings[index].hosts.contains(host) { findings[index].hosts.append(host) }
    }

    mutating func remark(_ text: String) {
        if !remarks.contains(text) { remarks.append(text) }
    }

    /// The value of a fact; if it cannot be read, a warning says what was not checked.
    mutating func look<F: Fact>(
        at fact: F,
        on host: HostName,
        for what: String,
        _ facts: any FactReader
    ) async -> F.Value? {
        switch await facts.look(at: fact, on: host) {
        case .seen(let value): return value
        case .couldNotLook(let why):
            let text = "\(what): \(why.event)"
            if let index = unseen.firstIndex(where: { $0.what == text }) {
                unseen[index].hosts.append(host)
            } else {
                unseen.append((text, [host]))
            }
            return nil
        }
    }

    func verdict(ignoring ignored: [String], detail: String) -> GateVerdict {
        var refusals: [OperatorMessage] = []
        var remarks = unseen.map { "not checked on \($0.hosts.inBrief): \($0.what)" } + remarks
        for (finding, hosts) in findings {
            let text = (hosts.isEmpty ? "" : "\(hosts.inBrief): ") + finding.text
            if ignored.contains(finding.name) {
                remarks.append("ignored: \(text)")
            } else {
                refusals.append(.refusal("\(text) [\(finding.name)]", next: finding.next))
            }
        }
        let names = findings.map(\.finding.name)
        let unknown = ignored.filter { !names.contains($0) && IgnoredNames.flaw(of: $0) != nil }
        remarks += unknown.map { "ignore names \($0), which is not a finding" }
        return refusals.isEmpty
            ? .open(detail: detail, remarks: remarks) : .findings(refusals, isFinal: true, remarks: remarks)
    }
}

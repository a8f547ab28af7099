import ClusterModel
import RunEngine

/// The etcd release that a run upgrades to: a named version, or the one that a Kubernetes upgrade installs.
struct EtcdDestination {
    let release: EtcdRelease

    /// Returns nil if the Kubernetes upgrade leaves etcd alone, because etcd is external.
    ///
    /// Also nil if only the new kubeadm knows its etcd: `EtcdRules` then stops the run if that is another minor version.
    /// Without `asksForPin`, no API server is needed.
    init?(etcd: String, kubernetes: KubernetesVersion?, asksForPin: Bool = true, _ facts: any FactReader) async throws {
        guard let kubernetes else {
            release = .of(minor: try EtcdTag(etcd).version.minor)
            return
        }
        guard facts.cluster.topology == .stacked else { return nil }
        let pinned = asksForPin ? try await facts.kubeadmConfiguration().pinnedEtcd : nil
        guard let brought = EtcdRelease.brought(by: kubernetes, pinned: pinned) else { return nil }
        release = brought
    }

    /// Whether this release is the next minor version for a member of that version.
    func follows(_ member: ProgramVersion) -> Bool { release.minor == member.minor + 1 }
}

/// A version of etcd as an operator writes it: three numbers, or the whole tag of its image.
struct EtcdTag {
    let version: ProgramVersion
    private let text: String

    init(_ text: String) throws(OperatorMessage) {
        guard let version = ProgramVersion(text), version.major == 3 else {
            throw OperatorMessage(
                .usage,
                "'\(text)' is not a version of etcd",
                next: "give all three numbers, such as 3.6.5, or the tag of its image, such as 3.6.5-0"
            )
        }
        self.version = version
        self.text = text
    }

    /// Formats a plain version like the tag in use: Kubernetes' images end in `-0`, and etcd's own start with `v`.
    func spelt(like used: String) -> String {
        guard text == version.description else { return text }
        return (used.hasPrefix("v") ? "v" : "") + text + (used.contains(/-[0-9]+$/) ? "-0" : "")
    }

    /// Refuses invalid versions in these parameters before any host is contacted.
    static func require(_ names: String..., in parameters: [String: JSONValue]) throws(OperatorMessage) {
        for text in names.compactMap({ parameters[$0]?.stringValue }) where !text.isEmpty { _ = try Self(text) }
    }
}

extension FactReader {
    fileprivate func kubeadmConfiguration() async throws -> ClusterConfiguration.Value {
        let api = try await KubernetesAPI.chosen(UnboundFacts(self))
        return try await read(ClusterConfiguration(api), on: api.master.name)
    }
}

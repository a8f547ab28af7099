import ClusterModel
import RunEngine
import FoundationEssentials

/// What a node's kubelet gets at its next start, apart from kubeadm's configuration, and the flags that a fetched kubelet does not know.
struct KubeletFlags: ChangingFact {
    static let name = "kubelet.flags"
    let command: RemoteCommand

    init(_ paths: ClusterPaths, checkedBy version: KubernetesVersion) {
        command = RemoteCommand(Script.kubeletFlags, [paths.kubernetes, FetchedPrograms.path(of: "kubelet", version)])
            .using(.kubelet)
    }

    struct Flag: Codable, Sendable, Hashable {
        let name: String
        /// Set only for `feature-gates`, because other values may be credentials.
        let value: String
        let file: String
    }

    struct Gate: Codable, Sendable, Hashable {
        let value: String
        /// The last file that sets it.
        let file: String
    }

    struct Value: Codable, Sendable, Hashable {
        let flags: [Flag]
        let unknown: [String]
        /// Manifests of static pods that name an object of the API.
        let dependentPods: [String]
        /// The feature gates that the kubelet gets from configuration files of its own, by name; nil if there are none.
        var gates: [String: Gate]?
        /// The paths of a kubeadm or a kubelet that runs in place of the package's; nil if there is none.
        var unpackaged: [String]?
        /// Those of /etc/subuid and /etc/subgid in which the kubelet's range reaches the largest id; nil if there is none.
        var filesWithLargestID: [String]?
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        let flags = try output.lines("flags").compactMap { $0.wholeMatch(of: /([^ =]+)(?:=(\S*))? (.+)/) }
        let gates = Self.gates(in: (try? output.lines("configurations")) ?? [])
        let unpackaged = (try? output.lines("unpackaged")) ?? []
        let withLargestID = (try? output.lines("largest-id")) ?? []
        return Value(
            flags: flags.map { Flag(name: String($0.1), value: String($0.2 ?? ""), file: String($0.3)) }.uniqued,
            unknown: try output.lines("unknown"),
            dependentPods: try output.lines("dependent"),
            gates: gates.isEmpty ? nil : gates,
            unpackaged: unpackaged.isEmpty ? nil : unpackaged,
            filesWithLargestID: withLargestID.isEmpty ? nil : withLargestID
        )
    }

    /// Reads lines of `BASE64 PATH`, in the order in which the kubelet merges these files.
    private static func gates(in lines: [String]) -> [String: Gate] {
        var gates: [String: Gate] = [:]
        for parts in lines.map({ $0.split(separator: " ", maxSplits: 1).map(String.init) }) where parts.count == 2 {
            // A file without keys, such as one with only comments, sets nothing.
            guard let bytes = Data(base64Encoded: parts[0]),
                let settings = try? JSONValue(yaml: String(decoding: bytes, as: UTF8.self))
            else { continue }
            // The files are merged as JSON merge patches, in which `null` removes a key.
            for (name, value) in settings["featureGates"]?.objectValue ?? [:] {
                gates[name] = value.stringValue.map { Gate(value: $0, file: parts[1]) }
            }
        }
        return gates
    }
}

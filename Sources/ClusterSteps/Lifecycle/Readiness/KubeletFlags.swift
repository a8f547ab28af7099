import ClusterModel
import RunEngine

/// The kubelet flags in each file on a node, and the flags that a fetched kubelet does not know.
struct KubeletFlags: ChangingFact {
    static let name = "kubelet.flags"
    let command: RemoteCommand

    init(_ paths: ClusterPaths, checkedBy version: KubernetesVersion) {
        command = RemoteCommand(Script.kubeletFlags, [paths.kubernetes, FetchedPrograms.path(of: "kubelet", version)])
    }

    struct Flag: Codable, Sendable, Hashable {
        let name: String
        /// Set only for `feature-gates`, because other values may be credentials.
        let value: String
        let file: String
    }

    struct Value: Codable, Sendable, Hashable {
        let flags: [Flag]
        let unknown: [String]
        /// Manifests of static pods that name an object of the API.
        let dependentPods: [String]
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        let flags = try output.lines("flags").compactMap { $0.wholeMatch(of: /([^ =]+)(?:=(\S*))? (.+)/) }
        return Value(
            flags: flags.map { Flag(name: String($0.1), value: String($0.2 ?? ""), file: String($0.3)) }.uniqued,
            unknown: try output.lines("unknown"),
            dependentPods: try output.lines("dependent")
        )
    }
}

import ClusterModel
import RunEngine

/// Whether a master has what it takes to ask Kubernetes: kubectl, and the administrator's kubeconfig or what stands in for it.
struct KubernetesClient: Fact {
    static let name = "kubernetes.client"

    private let kubernetes: String

    init(_ paths: ClusterPaths) { kubernetes = paths.kubernetes }

    struct Value: Codable, Sendable, Hashable {
        /// Nil when nothing is missing.
        let problem: String?
    }

    var command: RemoteCommand { RemoteCommand(Script.kubernetesClient, [kubernetes]) }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        let missing = try output.lines("missing")
        return Value(problem: missing.isEmpty ? nil : "no \(missing.joined(separator: ", no "))")
    }

    /// Another master may be asked when the time comes.
    func bound(_ value: Value) throws -> JSONValue? { nil }
}

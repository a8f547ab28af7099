import ClusterModel
import RunEngine

/// Whether a master can query Kubernetes: it needs kubectl, and the administrator's kubeconfig or a substitute.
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

    /// The step may use another master when it runs.
    func bound(_ value: Value) throws -> JSONValue? { nil }
}

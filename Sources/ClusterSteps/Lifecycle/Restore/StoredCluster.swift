import ClusterModel
import RunEngine

/// Which Kubernetes cluster an etcd member has, read while no API server runs.
struct StoredCluster: ChangingFact {
    static let name = "etcd.stored-cluster"
    let command: RemoteCommand

    init(below root: String, _ paths: ClusterPaths) {
        command = RemoteCommand(Script.storedCluster, [paths.pki, root])
    }

    struct Value: Codable, Sendable, Hashable {
        /// Whether it has the namespace `kube-system`.
        let exists: Bool
        /// The UIDs in that namespace's object; none if it is encrypted.
        let uids: [String]
        /// From the ConfigMap `kubeadm-config`; nil if that is missing or encrypted.
        let version: KubernetesVersion?
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        return Value(
            exists: try !output.lines("namespace").isEmpty,
            uids: try output.lines("uids"),
            version: KubernetesVersion(in: try output.line("version"))
        )
    }
}

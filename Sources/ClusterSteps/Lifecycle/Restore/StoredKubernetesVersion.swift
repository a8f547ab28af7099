import ClusterModel
import RunEngine

/// The version in the ConfigMap `kubeadm-config`, read from an etcd member while no API server runs.
struct StoredKubernetesVersion: ChangingFact {
    static let name = "etcd.kubernetes-version"
    let command: RemoteCommand

    init(below root: String, _ paths: ClusterPaths) {
        command = RemoteCommand(Script.storedKubernetesVersion, [paths.pki, root])
    }

    struct Value: Codable, Sendable, Hashable {
        /// Nil if the ConfigMap is missing or encrypted.
        let version: KubernetesVersion?
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        Value(version: KubernetesVersion(in: try SectionedOutput(complete: answer).line("version")))
    }
}

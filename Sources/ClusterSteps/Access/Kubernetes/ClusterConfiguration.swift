import ClusterModel
import RunEngine

/// The cluster's settings in kubeadm's ConfigMap `kubeadm-config`.
struct ClusterConfiguration: Fact {
    static let name = "kubernetes.configuration"
    private let api: KubernetesAPI

    init(_ api: KubernetesAPI) { self.api = api }

    struct Value: Codable, Sendable, Hashable {
        let kubernetesVersion: String
        /// Set when etcd's image does not follow kubeadm's own choice.
        let etcdImageTag: String?

        var version: KubernetesVersion? { KubernetesVersion(kubernetesVersion) }
        var pinnedEtcd: ProgramVersion? { etcdImageTag.flatMap { ProgramVersion($0) } }
    }

    var command: RemoteCommand { api.command(Script.clusterConfiguration, limit: .seconds(9)) }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        var inEtcd = false
        var version = ""
        var tag: String?
        for line in try KubernetesRows(answer).rows.map({ $0.joined(separator: "\t") }) {
            if line.first != " " { inEtcd = line == "etcd:" }
            let words = line.split(separator: " ").map { $0.filter { $0 != "\"" && $0 != "'" } }
            guard words.count == 2 else { continue }
            if line.hasPrefix("kubernetesVersion:") { version = words[1] }
            if inEtcd, words[0] == "imageTag:" { tag = words[1] }
        }
        guard KubernetesVersion(version) != nil else {
            throw OperatorMessage(.refused, "ConfigMap kubeadm-config does not have the cluster's version")
        }
        return Value(kubernetesVersion: version, etcdImageTag: tag)
    }

    /// kubeadm changes the ConfigMap when it upgrades the first master.
    func bound(_ value: Value) throws -> JSONValue? { nil }
}

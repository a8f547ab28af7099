import ClusterModel
import RunEngine

/// One value of a ConfigMap; empty if there is no such ConfigMap or key.
struct ConfigMapText: ChangingFact {
    static let name = "kubernetes.config-map"

    let api: KubernetesAPI
    var namespace = "kube-system"
    let map: String
    let key: String

    /// The source from which kubeadm writes the manifests at every upgrade and join.
    static func kubeadm(_ api: KubernetesAPI) -> Self {
        Self(api: api, map: "kubeadm-config", key: "ClusterConfiguration")
    }
    /// The source from which kubeadm writes every kubelet's configuration at every upgrade and join.
    static func kubelet(_ api: KubernetesAPI) -> Self { Self(api: api, map: "kubelet-config", key: "kubelet") }
    static func kubeProxy(_ api: KubernetesAPI) -> Self { Self(api: api, map: "kube-proxy", key: "config.conf") }
    /// The address and the CA that joining nodes are given.
    static func clusterInfo(_ api: KubernetesAPI) -> Self {
        Self(api: api, namespace: "kube-public", map: "cluster-info", key: "kubeconfig")
    }

    var command: RemoteCommand { api.reading(Script.configMapText, with: [namespace, map], limit: .seconds(30)) }

    func parse(_ answer: ProbeBatch.Answer) throws -> String {
        _ = try KubernetesRows(answer)
        let list = try? JSONValue(json: String(decoding: answer.output.dropLast("end\n".count), as: UTF8.self))
        guard let maps = list?["items"]?.arrayValue else {
            throw OperatorMessage(.refused, "the answer for the ConfigMap \(map) is not a list", next: APIAnswer.remedy)
        }
        // A file that was edited on Windows keeps its line ends in a ConfigMap.
        return (maps.first?["data", key]?.stringValue ?? "").replacing("\r\n", with: "\n")
    }

    var request: FactRequest { FactRequest(self, on: api.master.name) }

    func read(_ facts: any FactReader) async throws -> String { try await facts.read(self, on: api.master.name) }

    /// Changes the value if it exists; fails if another client changed it meanwhile.
    func update(in context: StepContext, _ change: (String) throws -> String) async throws {
        let old = try await read(context.freshFacts())
        guard !old.isEmpty, case let new = try change(old), new != old else { return }
        let patch = [("test", old), ("replace", new)].map { ["op": $0, "path": "/data/\(key)", "value": $1] }
        let text = String(decoding: CanonicalJSON.bytes(of: try JSONValue(encoding: patch)), as: UTF8.self)
        try await api.kubectl(
            ["-n", namespace, "patch", "configmap", map, "--type=json", "--patch-file=/dev/stdin"],
            input: text,
            in: context
        )
    }
}

extension KubernetesAPI {
    /// Runs a kubectl command that is safe to repeat, and returns what it printed.
    @discardableResult
    func kubectl(_ arguments: [String], input: String? = nil, in context: StepContext) async throws -> String {
        try await context.output(
            of: command(Script.runKubectl, with: arguments, limit: .seconds(100)),
            on: master,
            input: input
        )
    }
}

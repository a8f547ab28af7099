import ClusterModel
import Cryptography
import RunEngine

/// The ClusterRoleBinding that lets an API server ask kubelets for `logs`, `exec` and `port-forward`.
///
/// Newer versions of kubeadm issue the API server's certificate for that without a group, and create the binding only in `init` and
/// `upgrade apply`. So a restore from before such an upgrade removes it. Source: kubernetes/kubernetes, pull request 138957.
enum KubeletClientBinding {
    static let name = "kubeadm:apiserver-kubelet-client"
    private static let user = "kube-apiserver-kubelet-client"
    /// The first patch of each minor version that has the change; from 1.37 on, all have it.
    private static let firstPatches = [33: 12, 34: 8, 35: 5, 36: 1]

    static func isCreated(by kubeadm: KubernetesVersion) -> Bool {
        kubeadm.minor >= 37 || firstPatches[kubeadm.minor].map { kubeadm.patch >= $0 } ?? false
    }

    /// Whether the backup is from before the binding, and a present or a future master needs it.
    static func isOwed(after changes: ChangesSinceBackup, _ versions: VersionsSinceBackup) async -> Bool {
        if let saved = versions.saved, isCreated(by: saved) { return false }
        if versions.apiServers.contains(where: { isCreated(by: $0.version) }) { return true }
        let path = "\(changes.facts.cluster.paths.pki)/apiserver-kubelet-client.crt"
        for master in changes.masters {
            let look = await changes.facts.look(at: FileTexts([path], isReliedOn: false), on: master.name)
            guard case .seen(let texts) = look else { continue }
            if X509Certificate(pem: texts[path] ?? "")?.subject == "CN = \(user)" { return true }
        }
        return false
    }

    /// A binding of that name stays as it is.
    static func createIfMissing(through api: KubernetesAPI, _ context: StepContext) async throws {
        let found = try await api.kubectl(
            ["get", "clusterrolebinding", name, "--ignore-not-found", "-o", "name"],
            in: context
        )
        guard found.lines.isEmpty else { return }
        try await api.kubectl(
            ["create", "clusterrolebinding", name, "--clusterrole=system:kubelet-api-admin", "--user=\(user)"],
            in: context
        )
    }
}

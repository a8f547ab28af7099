import ClusterModel
import RunEngine

/// The versions that later runs go on to, as the parameter `then` of a step or gate has them.
struct LaterHops: Sendable, Hashable {
    static let help = "the versions that later runs go on to"

    let versions: [KubernetesVersion]

    init(_ texts: [String]) throws(OperatorMessage) {
        var versions: [KubernetesVersion] = []
        for text in texts {
            guard let version = KubernetesVersion(text) else {
                throw OperatorMessage(.usage, at: "then", "'\(text)' is not a version such as 1.34.3")
            }
            versions.append(version)
        }
        self.versions = versions
    }

    /// Whether a kubelet stays as it is in this hop, which saves its node a drain.
    func leave(kubelet: KubernetesVersion?) -> Bool {
        guard let next = versions.first, let kubelet else { return false }
        return SkewRules.kubelet(kubelet, mayWaitFor: next)
    }
}

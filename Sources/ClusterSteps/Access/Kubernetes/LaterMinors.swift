import ClusterModel
import RunEngine

/// The target versions of later runs, from the parameter `then` of a step or gate.
struct LaterMinors: Sendable, Hashable {
    static let help = "the target versions of later runs"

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

    /// Whether a kubelet can skip this minor version, which saves its node a drain.
    func leave(kubelet: KubernetesVersion?) -> Bool {
        guard let next = versions.first, let kubelet else { return false }
        return SkewRules.kubelet(kubelet, mayWaitFor: next)
    }
}

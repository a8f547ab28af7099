/// Every version number that a check or a gate decides by.
extension SkewRules {
    /// How many minor releases a kubelet may be older than an API server.
    package static func allowedLag(ofKubelet version: KubernetesVersion) -> Int { version.minor < 25 ? 2 : 3 }

    /// etcd releases that may lose data silently after a crash.
    ///
    /// Source: etcd's announcement of 2022-03-31, "v3.5.[0-2] not recommended for production"; fixed in 3.5.3.
    package static let corruptingEtcd = ProgramVersion(3, 5, 0)..<ProgramVersion(3, 5, 3)
    /// Older ones are refused by `ExternalEtcdVersion` of kubeadm's newest patches.
    package static let leastExternalEtcd = ProgramVersion(3, 5, 24)
    /// Source: kubernetes.io "Container runtimes": CRI v1, which a kubelet needs since 1.26, came with containerd 1.6.
    package static let leastContainerd = ProgramVersion(1, 6, 0)
    /// kubeadm's `ContainerRuntimeVersion`: a warning from 1.35, an error from 1.38 (kubernetes/kubernetes#139122).
    package static let nextContainerd = ProgramVersion(2, 0, 0)
    package static let firstWarningOfContainerd = 35
    package static let firstRefusingContainerd = 38

}

/// The version numbers that checks and gates decide by, besides those of `KubernetesRelease`.
extension SkewRules {
    /// How many minor releases a kubelet may be older than an API server.
    package static func allowedLag(ofKubelet version: KubernetesVersion) -> Int { version.minor < 25 ? 2 : 3 }

    /// Whether a kubelet may stay as it is while the control plane goes on to `next`.
    ///
    /// Before 1.29, kubeadm allowed less than the skew policy does: one minor.
    package static func kubelet(_ version: KubernetesVersion, mayWaitFor next: KubernetesVersion) -> Bool {
        next.minor - version.minor <= (next.minor < 29 ? 1 : allowedLag(ofKubelet: version))
    }

    /// etcd releases that may lose data silently after a crash.
    ///
    /// Source: etcd's announcement of 2022-03-31, "v3.5.[0-2] not recommended for production"; fixed in 3.5.3.
    package static let corruptingEtcd = ProgramVersion(3, 5, 0)..<ProgramVersion(3, 5, 3)
    /// Older ones are refused by `ExternalEtcdVersion` of kubeadm's newest patches.
    package static let leastExternalEtcd = ProgramVersion(3, 5, 24)
    /// Source: kubernetes.io "Container runtimes": CRI v1, which a kubelet needs since 1.26, came with containerd 1.6.
    package static let leastContainerd = ProgramVersion(1, 6, 0)
    /// What `KubernetesRelease.firstRefusingContainerd` needs.
    package static let nextContainerd = ProgramVersion(2, 0, 0)
    /// The long-term release, supported until April 2028, which 1.7 reaches in one step.
    ///
    /// Source: containerd's RELEASES.md.
    package static let recommendedContainerd = ProgramVersion(2, 3, 0)
    package static let wayToNextContainerd = "rollbook plan runtime-upgrade --version \(recommendedContainerd.release)"

    /// The oldest release that containerd itself lists for a version of Kubernetes; nil if 1.7 will do.
    package static func leastListedContainerd(for kubernetes: KubernetesVersion) -> ProgramVersion? {
        kubernetes.minor >= 36 ? ProgramVersion(2, 2, 0) : nil
    }
}

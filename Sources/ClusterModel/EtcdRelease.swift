/// What one minor release of etcd requires of a cluster that upgrades to it.
///
/// Sources: etcd's guides "Upgrade etcd from v3.5 to v3.6" and "from v3.6 to v3.7"; kubeadm's `SupportedEtcdVersion`.
package struct EtcdRelease: Sendable, Hashable, CustomStringConvertible {
    package let minor: Int
    /// What every member must run before the first is upgraded to this release; nil for any patch of the previous release.
    package var leastBefore: ProgramVersion?
    /// The first minor version of Kubernetes whose kubeadm installs this release.
    package var firstKubernetes: Int?
    /// From this minor of Kubernetes on, kubeadm writes flags that no older etcd knows.
    package var requiredFrom: Int?

    /// After an older 3.5, etcd 3.6 may bring removed members back (etcd.io/blog/2025/zombie_members_upgrade).
    ///
    /// kubeadm 1.36 knows no older one (kubernetes/kubernetes#135701).
    package static let v36 = EtcdRelease(
        minor: 6,
        leastBefore: ProgramVersion(3, 5, 26),
        firstKubernetes: 34,
        requiredFrom: 36
    )
    /// Kubernetes 1.37 brings it (kubernetes/kubernetes#140333).
    package static let v37 = EtcdRelease(minor: 7, leastBefore: ProgramVersion(3, 6, 11), firstKubernetes: 37)

    private static let known = [EtcdRelease(minor: 5, firstKubernetes: 22), v36, v37]

    package static func of(minor: Int) -> EtcdRelease { known.first { $0.minor == minor } ?? EtcdRelease(minor: minor) }

    /// The newest minor version of Kubernetes whose etcd is in this table.
    private static let lastKnownKubernetes = 37

    /// The release that an upgrade to this Kubernetes version installs: the pinned tag's, or else kubeadm's own choice.
    ///
    /// Nil if only that kubeadm knows. A run asks it in any case, as soon as it has been downloaded.
    package static func brought(by kubernetes: KubernetesVersion, pinned: ProgramVersion? = nil) -> EtcdRelease? {
        if let pinned { return of(minor: pinned.minor) }
        guard kubernetes.minor <= lastKnownKubernetes else { return nil }
        return known.last { $0.isBrought(by: kubernetes) } ?? of(minor: 4)
    }

    /// The oldest release that runs with the manifest of this Kubernetes version's kubeadm; nil for any.
    package static func required(by kubernetes: KubernetesVersion) -> EtcdRelease? {
        known.last { $0.requiredFrom.map { kubernetes.minor >= $0 } == true }
    }

    package func isBrought(by kubernetes: KubernetesVersion) -> Bool {
        firstKubernetes.map { kubernetes.minor >= $0 } == true
    }

    /// Whether a member of that version must get a later patch first.
    package func needsPatch(of member: ProgramVersion) -> Bool {
        member.minor == minor - 1 && leastBefore.map { member < $0 } == true
    }

    package var isKnown: Bool { minor <= Self.v37.minor }
    package var description: String { "3.\(minor)" }
}

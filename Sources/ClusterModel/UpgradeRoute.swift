/// The upgrades that lead from a cluster's versions to a wanted one: one for each minor version, because kubeadm skips none.
package struct UpgradeRoute: Sendable, Hashable {
    /// Of the masters' API servers, by their manifests.
    package let apiServers: [KubernetesVersion]
    /// Of the nodes that are to be upgraded.
    package let kubelets: [KubernetesVersion]
    /// The versions to which kubeadm started to upgrade a master, and did not finish.
    package let begun: [KubernetesVersion]

    package init(apiServers: [KubernetesVersion], kubelets: [KubernetesVersion], begun: [KubernetesVersion]) {
        self.apiServers = apiServers
        self.kubelets = kubelets
        self.begun = begun
    }

    /// The last of `named` is the destination; the others choose the patches of minors on the way.
    ///
    /// A destination that is not ahead is the only upgrade: the skew rules check it.
    package func hops(through named: [WantedVersion]) -> [WantedVersion] {
        guard let destination = named.last, let present = apiServers.max() else { return named }
        guard destination.minor > present.minor else { return [destination] }
        let ahead = (present.minor + 1...destination.minor).map { minor in
            named.last { $0.minor == minor } ?? WantedVersion(newestOf: minor)
        }
        if let patch = named.last(where: { $0.exact.map { $0.minor == present.minor && $0 > present } == true }) {
            return [patch] + ahead
        }
        return mustFinish(present) ? [WantedVersion(present)] + ahead : ahead
    }

    /// Whether the next minor has to wait for parts that are behind.
    private func mustFinish(_ present: KubernetesVersion) -> Bool {
        let isHalfDone = begun.contains(present) || apiServers.contains { $0.minor < present.minor }
        let next = KubernetesVersion(present.major, present.minor + 1, 0)
        let wouldBeTooOld = kubelets.contains { !SkewRules.kubelet($0, mayWaitFor: next) }
        return isHalfDone || wouldBeTooOld
    }
}

/// Whether a cluster may upgrade to a release, from the versions that run in it: pure arithmetic.
///
/// Sources: <https://kubernetes.io/releases/version-skew-policy/>, kubeadm's own checks (one minor at a time, no downgrade), and
/// `EtcdRelease`.
package struct SkewRules: Sendable, Hashable {
    /// Something with a version: an API server or a kubelet, by the name of its host or node.
    package struct Component: Sendable, Hashable {
        package let name: String
        package let version: KubernetesVersion
        /// For a kubelet that talks only to its own master's API server: that server's version.
        package let ownServer: KubernetesVersion?

        package init(_ name: String, _ version: KubernetesVersion, ownServer: KubernetesVersion? = nil) {
            self.name = name
            self.version = version
            self.ownServer = ownServer
        }
    }

    /// A member of etcd that kubeadm would upgrade, with its three numbers.
    package struct Member: Sendable, Hashable {
        package let name: String
        package let version: String

        package init(_ name: String, _ version: String) {
            self.name = name
            self.version = version
        }
    }

    package let apiServers: [Component]
    package let kubelets: [Component]
    /// What kubeadm has noted as the cluster's version; nil when it is not known.
    package let configured: KubernetesVersion?
    package let etcd: [Member]

    package init(
        apiServers: [Component],
        kubelets: [Component],
        configured: KubernetesVersion? = nil,
        etcd: [Member] = []
    ) {
        self.apiServers = apiServers
        self.kubelets = kubelets
        self.configured = configured
        self.etcd = etcd
    }

    /// Why the cluster may not go to `target` now, each as a clause; empty when it may, or already exists.
    package func refusals(to target: KubernetesVersion) -> [String] {
        guard let newest = apiServers.map(\.version).max(), let oldest = apiServers.map(\.version).min() else {
            return ["no API server reports its version"]
        }
        guard Set((apiServers + kubelets).map(\.version.major) + [target.major]).count == 1 else {
            return ["\(target) has a different major version than the cluster"]
        }
        return now(newest, oldest) + steps(to: target) + kubelets(at: target)
    }

    /// What is wrong already.
    private func now(_ newest: KubernetesVersion, _ oldest: KubernetesVersion) -> [String] {
        var found: [String] = []
        if newest.minor - oldest.minor > 1 {
            found.append(
                "the API servers are \(newest.minor - oldest.minor) minor releases apart (\(list(apiServers)))"
            )
        }
        let ahead = kubelets.filter { $0.version.minor > ($0.ownServer ?? oldest).minor }
        if !ahead.isEmpty {
            found.append(
                "a kubelet must not be newer than any API server: \(list(ahead)), and there is an API server of \(oldest)"
            )
        }
        return found
    }

    private func steps(to target: KubernetesVersion) -> [String] {
        var found: [String] = []
        let newer = apiServers.filter { $0.version > target }
        if !newer.isEmpty { found.append("\(target) would be a downgrade of the API server of \(list(newer))") }
        if let configured, configured > target, newer.isEmpty {
            found.append("\(target) would be a downgrade: kubeadm's configuration says \(configured)")
        }
        let far = apiServers.filter { target.minor - $0.version.minor > 1 }
        if let lowest = far.map(\.version).min() {
            found.append(
                "one minor release at a time: to get from \(list(far)) to \(target.release), first upgrade to "
                    + "\(lowest.major).\(lowest.minor + 1)"
            )
        } else if let configured, target.minor - configured.minor > 1 {
            found.append("one minor release at a time: kubeadm's configuration says \(configured)")
        }
        return found
    }

    private func kubelets(at target: KubernetesVersion) -> [String] {
        var found: [String] = []
        let behind = kubelets.filter { target.minor - $0.version.minor > Self.allowedLag(ofKubelet: $0.version) }
        if !behind.isEmpty {
            found.append(
                "too old for an API server of \(target.release): the kubelet of \(list(behind)); upgrade it first"
            )
        }
        let newer = kubelets.filter { $0.version > target }
        if !newer.isEmpty { found.append("\(target) would be a downgrade of the kubelet of \(list(newer))") }
        return found
    }

    /// Why etcd could not follow to `target`, and the version that its members must be given first.
    ///
    /// `pinned` is the version that kubeadm-config names; the upgrade itself gives the members in `patched` the patch that is needed.
    package func etcdRefusal(
        to target: KubernetesVersion,
        pinned: ProgramVersion? = nil,
        patched: Set<String> = []
    ) -> (why: String, first: String)? {
        guard let next = EtcdRelease.brought(by: target, pinned: pinned) else { return nil }
        func members(where isMeant: (String, ProgramVersion?) -> Bool) -> String? {
            let found = etcd.filter { isMeant($0.name, ProgramVersion($0.version)) }
            let words = found.map { "\($0.name) has \($0.version.isEmpty ? "an unknown version" : $0.version)" }
            return found.isEmpty ? nil : words.joined(separator: ", ")
        }
        let bringing = "Kubernetes \(target.release) brings etcd \(next)"
        if let far = members(where: { $1.map { next.minor - $0.minor > 1 } == true }) {
            return ("\(bringing), and etcd cannot skip a minor version: \(far)", "3.\(next.minor - 1).PATCH")
        }
        if let required = EtcdRelease.required(by: target), next.minor < required.minor {
            let why = "kubeadm \(target.release) needs etcd \(required), and kubeadm-config pins \(next)"
            return (why, "\(required).PATCH")
        }
        guard let least = next.leastBefore,
            let old = members(where: { name, version in
                version.map { next.needsPatch(of: $0) && !patched.contains(name) } ?? true
            })
        else { return nil }
        return ("\(bringing), which needs members of \(least) or later: \(old)", least.description)
    }

    /// `master1 1.31.14, master2 1.32.1`; of many the first five.
    private func list(_ components: [Component]) -> String {
        let shown = components.prefix(5).map { "\($0.name) \($0.version)" }.joined(separator: ", ")
        return components.count > 5 ? "\(shown) and \(components.count - 5) more" : shown
    }
}

import ClusterModel

/// Which data an etcd has, as far as a comparison with an earlier backup can tell.
package struct EtcdHistory: Sendable {
    private let kubeSystemUID: String?
    private let etcdCluster: String
    private let revision: Int64

    package init(kubeSystemUID: String?, etcdCluster: String, revision: Int64) {
        self.kubeSystemUID = kubeSystemUID
        self.etcdCluster = etcdCluster
        self.revision = revision
    }

    /// What is gone since `earlier`; nil if this continues it.
    ///
    /// A restore gives etcd another cluster id. Somebody has asked for that, so its lower revision is no loss.
    func loss(since earlier: EtcdHistory) -> String? {
        if let then = earlier.kubeSystemUID, let now = kubeSystemUID, then != now {
            return "the namespace kube-system is another one"
        }
        let hasLostNamespace = earlier.kubeSystemUID != nil && kubeSystemUID == nil
        guard revision < earlier.revision, etcdCluster == earlier.etcdCluster || hasLostNamespace else { return nil }
        return "its revision went back from \(earlier.revision) to \(revision)"
    }
}

extension BackupStore {
    /// Why a backup of `history` must not take the place of the newest good one; nil if it may.
    ///
    /// Otherwise a timer would make an emptied cluster the `latest` backup, and `health` would no longer see the loss.
    package func lossSinceNewestGood(_ history: EtcdHistory) throws(BackupError) -> String? {
        guard let newest = try catalogue().newestGood, let revision = newest.revision else { return nil }
        let uid = try manifest(of: newest.id).manifest.identity.kubeSystemUID
        let earlier = EtcdHistory(kubeSystemUID: uid, etcdCluster: newest.etcdCluster, revision: revision)
        return history.loss(since: earlier).map { "etcd has lost data since backup \(newest.id): \($0)" }
    }
}

package import BackupStore
package import ClusterModel
import RunEngine

/// Where etcd ran when a backup was taken.
enum EtcdOfBackup: Sendable {
    case staticPods, units, otherHosts
}

extension Manifest {
    func masterArchives(in cluster: Cluster) -> [StoredArchive] {
        archives.filter {
            $0.kind == .master && $0.file(at: "\(cluster.paths.kubernetes)/manifests/kube-apiserver.yaml") != nil
        }
    }

    /// The archives of the masters that had a static pod of etcd; a master without one may have been in the middle of a repair.
    private func archivesWithEtcdPod(in cluster: Cluster) -> [StoredArchive] {
        masterArchives(in: cluster).filter { $0.file(at: "\(cluster.paths.kubernetes)/manifests/etcd.yaml") != nil }
    }

    /// Nil if the backup and the inventory do not agree, or if only some members ran on masters.
    func placeOfEtcd(in cluster: Cluster) -> EtcdOfBackup? {
        let hasPods = !archivesWithEtcdPod(in: cluster).isEmpty
        guard cluster.etcdHosts.contains(where: { $0.has(.master) }) else { return hasPods ? nil : .otherHosts }
        guard cluster.etcdHosts.allSatisfy({ $0.has(.master) }) else { return nil }
        if hasPods { return .staticPods }
        return masterArchives(in: cluster).contains { ArchivedUnit.path(of: "etcd", in: $0) != nil } ? .units : nil
    }

    /// Why `control-plane-rebuild` could not use this backup; nil if it could.
    ///
    /// The check uses only the names of the archived files, so it needs no key for an encrypted backup.
    package func rebuildObstacle(in cluster: Cluster) -> RestoreObstacle? {
        func obstacle(_ why: String, next: String) -> RestoreObstacle {
            RestoreObstacle(why: "control-plane-rebuild cannot use backup \(id): \(why)", next: next)
        }
        let byHand = Obstacle.rebuildByHand
        let masters = masterArchives(in: cluster)
        guard !masters.isEmpty else {
            return obstacle(
                "it has no files from any master",
                next: "choose one that nightly-backup made: rollbook backups list"
            )
        }
        guard let place = placeOfEtcd(in: cluster) else {
            return obstacle(
                "etcd must run on all hosts that the inventory names for it, as a static pod or as etcd.service, "
                    + "and these must be only masters, or no masters; no other backup will help",
                next: "check etcd: in the inventory; else \(byHand)"
            )
        }
        // A backup has no binaries, so a program of that name is a script; the other file is Kubespray's.
        let paths = masters.flatMap(\.entries).filter { $0.type == .file }.map(\.absolutePath)
        let ofUnit = Obstacle(
            toRebuildingEtcdInContainer: paths.contains { $0.hasSuffix("/bin/etcd") },
            withSecondEtcd: paths.contains("/etc/etcd-events.env")
        )
        if place == .units, let ofUnit { return obstacle(ofUnit.text, next: ofUnit.next) }
        let whole = place == .staticPods ? archivesWithEtcdPod(in: cluster) : masters
        for path in Self.filesOfRebuild(cluster.paths, withEtcdCA: place == .staticPods) {
            guard let host = whole.first(where: { $0.file(at: path) == nil })?.host else { continue }
            let isOnNoMaster = whole.allSatisfy { $0.file(at: path) == nil }
            return obstacle(
                "it lacks \(path) of \(host)",
                next: isOnNoMaster ? byHand : "choose another: rollbook backups list"
            )
        }
        return nil
    }

    /// The same, with what only the running masters can tell about their units of etcd.
    func rebuildObstacle(asking facts: any FactReader) async -> RestoreObstacle? {
        if let known = rebuildObstacle(in: facts.cluster) { return known }
        guard placeOfEtcd(in: facts.cluster) == .units else { return nil }
        let answered = facts.cluster.hosts(in: .master).filter { master in archives.contains { $0.host == master.name }
        }
        return await ClusterLayout(of: Array(answered.prefix(1)), facts).refusal(of: [.rebuildableEtcd]).map {
            RestoreObstacle(
                why: "control-plane-rebuild cannot use backup \(id): \($0.event)",
                next: Obstacle.rebuildByHand
            )
        }
    }

    private static func filesOfRebuild(_ paths: ClusterPaths, withEtcdCA: Bool) -> [String] {
        let keys = ["ca.key", "front-proxy-ca.key"] + (withEtcdCA ? ["etcd/ca.key"] : []) + ["sa.key"]
        let ofKubeadm = [
            "admin.conf", "kubelet.conf", "manifests/kube-controller-manager.yaml", "manifests/kube-scheduler.yaml",
        ]
        return keys.map { "\(paths.pki)/\($0)" } + ofKubeadm.map { "\(paths.kubernetes)/\($0)" }
            + ["/var/lib/kubelet/config.yaml", KubeletUnitFlags.ofKubeadm]
    }
}

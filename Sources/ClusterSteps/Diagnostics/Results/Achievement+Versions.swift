import ClusterModel
import RunEngine

/// Upgrades, and the way back to a backup.
extension FinishedWork {
    var kubernetesUpgrade: Achievement? {
        guard let nodes = hosts("node", of: UpgradeKubeadm.kind, UpgradeKubelet.kind),
            let version = entries(of: UpgradeKubeadm.kind, UpgradeKubelet.kind).first?.parameter("version")
        else { return nil }
        // After an interruption, a step may no longer know its old version.
        let earlier =
            outputs(of: UpgradeKubeadm.self).map(\.previous)
            + outputs(of: UpgradeKubelet.self).compactMap { $0.previous["kubelet"] }
        let oldest = earlier.compactMap { KubernetesVersion($0) }.filter { $0.description != version }.min()
        let change = "\(oldest?.description ?? "upgraded") to \(version)"
        guard unfinished.contains(where: { [UpgradeKubeadm.kind, UpgradeKubelet.kind].contains($0.kind) }) else {
            return Achievement("\(change) on \(nodes)" + waitingKubelets)
        }
        // The control planes may all be upgraded before the first kubelet is.
        let parts = [
            hosts("node", of: UpgradeKubeadm.kind).map { "kubeadm has run on \($0)" },
            hosts("node", of: UpgradeKubelet.kind).map { "the kubelet is new on \($0)" },
        ]
        return Achievement("\(change) in part (\(parts.compactMap(\.self).joined(separator: ", ")))")
    }

    /// On the way over several minor versions, a kubelet stays as long as the skew policy allows.
    private var waitingKubelets: String {
        let onTheWay = entries(of: UpgradeKubeadm.kind).filter {
            $0.step.parameters["then"]?.arrayValue?.isEmpty == false
        }
        let hosts = Set(onTheWay.map(\.step.host)).subtracting(entries(of: UpgradeKubelet.kind).map(\.step.host))
        return hosts.isEmpty
            ? "" : ", but the kubelet waits for a later minor version on \(counted(hosts.count, "node"))"
    }

    var etcdUpgrade: Achievement? {
        guard let members = hosts("member", of: UpgradeEtcd.kind),
            let version = entries(of: UpgradeEtcd.kind).first?.parameter("version")
        else { return hosts("member", of: PatchEtcd.kind).map { Achievement("etcd patched on \($0)") } }
        return Achievement("etcd upgraded to \(version) on \(members)")
    }

    var runtimeUpgrade: Achievement? {
        guard let version = entries(of: UpgradeRuntime.kind).first?.parameter("version") else { return nil }
        return hosts("node", of: UpgradeRuntime.kind).map { Achievement("containerd upgraded to \(version) on \($0)") }
    }

    var rollback: Achievement? {
        guard let nodes = hosts("node", of: RevertNode.kind, RevertControlPlane.kind), let restoredBackup else {
            return nil
        }
        let text = "\(nodes) rolled back to the versions of backup \(restoredBackup)"
        // The masters get their old packages while the API still runs on the new data.
        return entries(of: RestoreEtcdData.kind).isEmpty ? Achievement(text) : afterRestore(text)
    }

    var rebuild: Achievement? {
        guard let masters = hosts("master", of: RebuildMaster.kind), let restoredBackup else { return nil }
        let text = "\(masters) rebuilt from backup \(restoredBackup)"
        // A rebuild can keep an external etcd as it is.
        return entries(of: RestoreEtcdData.kind).isEmpty ? Achievement(text, loss: missingAPI) : afterRestore(text)
    }

    var restore: Achievement? {
        guard let members = hosts("member", of: RestoreEtcdData.kind), let restoredBackup else { return nil }
        return afterRestore("backup \(restoredBackup) restored on \(members)")
    }

    /// The steps that take the API away from its clients, and those that give it back.
    package static let kindsOfOutage = (
        closing: CloseLoadBalancer.kind, stopping: ParkControlPlane.kind, starting: StartControlPlane.kind,
        opening: [EnableBackend.kind, OpenLoadBalancer.kind]
    )

    private var restoredBackup: String? { entries(of: OpenRestore.kind, OpenRebuild.kind).first?.parameter("backup") }

    private var hasAttemptedStart: Bool { attempted.contains { $0.kind == StartControlPlane.kind } }

    /// Nil once an API server has been verified.
    private var missingAPI: String? {
        guard entries(of: StartControlPlane.kind).isEmpty else { return nil }
        return hasAttemptedStart ? "the start of the API is not verified" : "the API is not started yet"
    }

    private func afterRestore(_ text: String) -> Achievement {
        if let missingAPI {
            // `abandon` puts the old data back only until the first start, even if that start has failed.
            let loss = hasAttemptedStart ? "; expect that all writes after that backup are lost" : ""
            return Achievement(text, loss: missingAPI + loss)
        }
        let backup = entries(of: PublishBackup.kind).isEmpty ? ", then take a backup: rollbook run nightly-backup" : ""
        return Achievement(
            text,
            loss: "all writes after that backup are lost",
            next: "check your applications" + backup
        )
    }
}

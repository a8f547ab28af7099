import BackupStore
import ClusterModel
import RunEngine

/// The versions that wrote a backup, and the versions that will read its data.
struct VersionsSinceBackup {
    typealias Versions = [(host: HostName, version: ProgramVersion)]

    let backup: BackupID
    /// The Kubernetes version of the backup; nil if the backup does not record it.
    let saved: KubernetesVersion?
    let savedEtcd: ProgramVersion?
    /// The versions of the components that stay as they are now.
    ///
    /// Components that are restored from the backup are not listed.
    var apiServers: Versions = []
    var members: Versions = []
    var kubelets: Versions = []
    /// The newest good backup that is compatible with the hosts' versions.
    var fitting: BackupID?

    /// The version that `kubeadm-config` must get after the restore; nil if the backup's is right, or the masters differ.
    var toRecord: KubernetesVersion? {
        let present = Set(apiServers.map(\.version))
        return saved != nil && present.count == 1 && present.first != saved ? present.first : nil
    }

    private var otherBackup: String {
        fitting.map { "restore the backup \($0)" } ?? "choose another backup (rollbook backups list)"
    }

    /// Refuses versions that cannot work with the backup, and returns the plan's lines about other differences.
    func review() throws(OperatorMessage) -> [String] {
        try requireFittingEtcd()
        guard let saved else { return [] }
        if let older = apiServers.first(where: { $0.version.minor < saved.minor }) {
            throw .refusal(
                "backup \(backup) is of Kubernetes \(saved), and the API server of \(older.host) is \(older.version): "
                    + "it may be unable to read what a newer one has written",
                next: "\(otherBackup), which is from before the upgrade; "
                    + "for this one, first run rolling-upgrade --version \(saved) on the restored cluster"
            )
        }
        let newer = kubelets.filter { $0.version.minor > saved.minor }
        if let newest = newer.map(\.version).max() {
            throw .refusal(
                "backup \(backup) is of Kubernetes \(saved), and \(newer.count) workers have a newer kubelet (\(newest)), "
                    + "which its API servers do not support",
                next: (fitting.map { "use the backup \($0); or " } ?? "")
                    + "install kubelet \(saved) on \(newer.map(\.host.text).listed), restart it, and plan again"
            )
        }
        guard let present = apiServers.map(\.version).max(), present != saved else { return [] }
        var lines = [
            "- the backup is of Kubernetes \(saved), and the hosts stay at \(present)"
                + (present > saved ? "; upgrade-rollback would roll them back too" : ""),
            "  kube-proxy and CoreDNS keep the backup's versions until the next upgrade",
        ]
        if let toRecord {
            lines.append("  kubeadm-config gets \(toRecord) again, so that new nodes join with that version")
        }
        return lines
    }

    private func requireFittingEtcd() throws(OperatorMessage) {
        guard let savedEtcd, let older = members.first(where: { $0.version.minor < savedEtcd.minor }) else { return }
        throw .refusal(
            "backup \(backup) is of etcd \(savedEtcd), and \(older.host) has etcd \(older.version), which cannot open its data",
            next: "\(otherBackup), which is from before etcd's upgrade; "
                + "for this one, first run etcd-upgrade --version \(savedEtcd) on the restored cluster"
        )
    }
}

extension ChangesSinceBackup {
    func versions() async throws -> VersionsSinceBackup {
        var found = VersionsSinceBackup(
            backup: backup.id,
            saved: try await savedVersions().min() ?? backup.apiServer?.version,
            savedEtcd: savedEtcd
        )
        switch controlPlane {
        case .present:
            found.apiServers = try await presentAPIServers().compactMap { server in
                server.version.map { (server.master, $0) }
            }
            found.members = await etcdVersions(of: [.staticPod, .unit])
        case .rolledBack:
            // A static pod gets its old manifest back.
            found.members = await etcdVersions(of: [.unit])
        case .rebuilt:
            // Only an external etcd is still there.
            found.members = await etcdVersions(of: [.staticPod, .unit])
            found.kubelets = await kubeletVersions()
        }
        let (apiServers, members, kubelets) = (found.apiServers, found.members, found.kubelets)
        found.fitting = try outlook.newestGood { other in
            guard other.id != backup.id, let kubernetes = other.apiServer?.version.minor,
                let etcd = ProgramVersion(other.etcd.version)?.minor
            else { return false }
            return apiServers.allSatisfy { $0.version.minor >= kubernetes }
                && members.allSatisfy { $0.version.minor >= etcd }
                && kubelets.allSatisfy { $0.version.minor <= kubernetes }
        }?.id
        return found
    }

    /// A backup from the middle of an upgrade has two versions, and the older API servers could read its data.
    private func savedVersions() async throws -> [KubernetesVersion] {
        var found: [KubernetesVersion] = []
        for archive in backup.archives {
            found += try await savedMaster(in: archive)?.apiServer.version.map { [$0] } ?? []
        }
        return found
    }

    /// The backup's etcd version; nil for data in the 3.5 format, which 3.6 keeps writing until all members are upgraded.
    private var savedEtcd: ProgramVersion? {
        guard let version = ProgramVersion(backup.etcd.version) else { return nil }
        let storage = backup.bestSnapshot?.facts.storageVersion.flatMap { ProgramVersion($0) }
        return version.minor == 6 && storage?.minor ?? 5 == 5 ? nil : version
    }

    private func etcdVersions(of forms: [EtcdInstallation.Form]) async -> VersionsSinceBackup.Versions {
        var found: VersionsSinceBackup.Versions = []
        for member in members {
            let look = await facts.look(at: EtcdInstallation(paths: facts.cluster.paths), on: member.name)
            guard case .seen(let etcd) = look, forms.contains(etcd.form), let version = ProgramVersion(etcd.version)
            else { continue }
            found.append((member.name, version))
        }
        return found
    }

    private func kubeletVersions() async -> VersionsSinceBackup.Versions {
        var found: VersionsSinceBackup.Versions = []
        for worker in target.present(facts.cluster.hosts(in: .worker)) where !worker.has(.master) {
            guard case .seen(let packages) = await facts.look(at: KubernetesPackages(), on: worker.name),
                let version = packages.runningKubelet ?? packages.version(of: "kubelet")
            else { continue }
            found.append((worker.name, version))
        }
        return found
    }
}

import BackupStore
import ClusterModel
import RunEngine

/// An etcd on hosts of its own, which may have outlived the masters.
///
/// If it still has the cluster's data, that data is newer than any backup, so a rebuild must keep it. If it has not, API servers
/// must not start on it: they would show an empty cluster, and the kubelets would stop all pods.
struct EtcdOutsideOfMasters {
    private let changes: ChangesSinceBackup
    private let identity: String
    private let health: EtcdHealth
    /// Why the backup's masters cannot run on the present data; nil if they can.
    private var defect: String?

    static func facts(on target: StepTarget) -> [FactRequest] {
        target.present(target.cluster.etcdHosts).filter { !$0.has(.master) }.flatMap {
            [
                FactRequest(EtcdStatus(pki: target.cluster.paths.pki), on: $0.name),
                FactRequest(EtcdInstallation(paths: target.cluster.paths), on: $0.name),
            ]
        }
    }

    init(_ changes: ChangesSinceBackup, identity: String) async throws {
        (self.changes, self.identity) = (changes, identity)
        health = await EtcdHealth.read(changes.facts, except: changes.target.without, isReliedOn: false)
        defect = try await findDefect()
    }

    private var savedRevision: Int64 { changes.backup.bestSnapshot?.facts.revision ?? 0 }
    private var hasQuorum: Bool { Quorum.holds(healthy: health.healthyVoters, of: health.voters) }

    private func findDefect() async throws -> String? {
        guard hasQuorum, let member = health.healthy.first?.host else { return "has no quorum" }
        if let alarm = health.alarms.first(where: { !$0.isOutOfSpace }) { return "has the alarm \(alarm)" }
        if Set(health.healthy.map(\.status.clusterID)).count > 1 { return "has members of different clusters" }
        if health.highestRevision < savedRevision {
            return "has lost data: it is at revision \(health.highestRevision), before the backup's \(savedRevision)"
        }
        let versions = try await changes.versions()
        let prefix = try await changes.savedMaster()?.apiServer.settings.flags["etcd-prefix"]?.last ?? "/registry"
        let fact = StoredKubernetesVersion(below: RegistryLayout.root(prefix: prefix), changes.facts.cluster.paths)
        let stored = try await changes.facts.read(fact, on: member).version
        guard let saved = versions.saved, let newest = (versions.kubelets.map(\.version) + [stored ?? saved]).max(),
            newest.minor > saved.minor
        else { return nil }
        return "has data of Kubernetes \(newest), which the backup's \(saved) may be unable to read"
    }

    /// The members of the backup that a restore would not stop, and that the API servers would still use.
    var leftOut: [(node: String, address: String)] {
        changes.backup.etcd.members.map { (node: $0.name, address: $0.peerURLs.first?.hostOfURL ?? "") }
            .filter { member in
                !changes.members.contains { $0.hasAddress(member.address) || $0.isCalled(member.address) }
            }
    }

    /// Refuses unless the data can be kept, and returns the plan's lines.
    func requireToKeep() async throws -> [String] {
        if let defect {
            try requireKnownState()
            throw OperatorMessage.refusal(
                "the external etcd \(defect)",
                next: (hasQuorum ? "check that this is the newest backup" : "start its members")
                    + "; to replace its data with the backup's, leave out --no-restore-etcd"
            )
        }
        guard !health.isOutOfSpace else {
            throw OperatorMessage.refusal(
                "the external etcd has the alarm NOSPACE, so the API servers could write nothing",
                next: "on the etcd hosts: etcdctl compact REVISION, etcdctl defrag, then etcdctl alarm disarm"
            )
        }
        return [
            "  etcd keeps its data, at revision \(health.highestRevision); only the masters' files come from the backup",
            "- encryption keys from after the backup are lost; if the API servers need one, finish with etcd-restore",
        ] + (try await changedAuthority())
    }

    /// Refuses unless the data can and must be replaced, and returns the plan's lines.
    func requireToRestore() async throws -> [String] {
        guard let defect else {
            throw OperatorMessage.refusal(
                "the external etcd works, and has all that was written since the backup",
                next: "add --no-restore-etcd. To go back to the backup's data even so, run etcd-restore afterwards"
            )
        }
        try await requireInstalledAndBeyondRepair()
        try requireKnownState()
        var lines = ["- the external etcd \(defect): its members are stopped, and their data is set aside"]
        if !hasQuorum,
            let newer = health.statuses.first(where: { $0.status.answers && $0.status.revision > savedRevision })
        {
            lines.append(
                "  \(newer.host) has newer data. To get that: etcd-save-member --host \(newer.host), then this rebuild, "
                    + "then etcd-restore with the saved backup"
            )
        }
        return lines + (try await changedAuthority())
    }

    private func requireInstalledAndBeyondRepair() async throws {
        var withData: [(host: HostName, etcd: EtcdInstallation.Value)] = []
        for host in changes.members {
            let found = try await changes.facts.read(
                EtcdInstallation(paths: changes.facts.cluster.paths),
                on: host.name
            )
            guard found.form != .none else {
                throw OperatorMessage.refusal(
                    "\(host.name) has neither a manifest nor a unit of etcd",
                    next: "install etcd there and unpack the backup's hosts/\(host.name).tar, "
                        + "or leave the host out with --without \(host.name)"
                )
            }
            if found.hasData { withData.append((host.name, found)) }
        }
        let stopped = withData.filter { !$0.etcd.isRunning }
        guard !hasQuorum, let first = stopped.first,
            Quorum.holds(healthy: withData.count, of: changes.facts.cluster.etcdHosts.count)
        else { return }
        throw OperatorMessage.refusal(
            "etcd does not run on \(stopped.map(\.host.text).listed), but a majority of the members still has its data",
            next: "start etcd there, and add --no-restore-etcd. "
                + "If that data is damaged, move \(first.etcd.dataDirectory)/member away on those hosts first"
        )
    }

    private func requireKnownState() throws(OperatorMessage) {
        guard let (host, status) = health.unasked.first else { return }
        throw .refusal(
            "etcd on \(host) cannot be queried, and may be working: \(status.problem ?? "it gave no answer")",
            next: "\(Diagnosis.etcdMembers); if the host is gone, add --without \(host)"
        )
    }

    /// A warning and no refusal, because a renewed CA has the same key and still works.
    private func changedAuthority() async throws -> [String] {
        for archive in changes.backup.archives where archive.kind == .etcd {
            guard let host = changes.members.first(where: { $0.name == archive.host })?.name else { continue }
            let paths = archive.entries.map(\.absolutePath).filter { $0.contains(/etcd.*\/ca\.(crt|pem)$/) }
            guard case .seen(let now) = await changes.facts.look(at: FileTexts(paths, isReliedOn: false), on: host)
            else { continue }
            let saved = try await changes.facts.files(of: archive, in: changes.backup.id, identity: identity)
            guard let path = paths.first(where: { now[$0] != saved.text(of: $0) }) else { continue }
            return [
                "- \(path) of \(host) has changed since the backup: with another CA, the masters' certificates for etcd "
                    + "will not work. Choose a later backup"
            ]
        }
        return []
    }
}

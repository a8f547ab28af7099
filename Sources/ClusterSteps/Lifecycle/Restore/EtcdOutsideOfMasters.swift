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
    /// Why the backup's masters cannot run on the present data, and how that data could still be kept; nil if they can.
    private var defect: Obstacle?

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

    private func findDefect() async throws -> Obstacle? {
        guard hasQuorum, let member = health.healthy.first?.host else {
            return Obstacle("has no quorum", next: "start its members, and check their certificates and their network")
        }
        let ofOneMember =
            "if only one member is damaged: stop it, remove it with etcdctl, disarm any alarm, and name it in --without"
        if let alarm = health.alarms.first(where: { !$0.isOutOfSpace }) {
            return Obstacle("has the alarm \(alarm)", next: ofOneMember)
        }
        if Set(health.healthy.map(\.status.clusterID)).count > 1 {
            return Obstacle("has members of different clusters", next: ofOneMember)
        }
        let prefix = try await changes.savedMaster()?.apiServer.settings.flags["etcd-prefix"]?.last ?? "/registry"
        let fact = StoredCluster(below: RegistryLayout.root(prefix: prefix), changes.facts.cluster.paths)
        let stored = try await changes.facts.read(fact, on: member)
        let isOtherCluster = changes.backup.identity.kubeSystemUID.map {
            !stored.uids.isEmpty && !stored.uids.contains($0)
        }
        let checkInventory = "check that the inventory names the right etcd hosts"
        guard stored.exists, isOtherCluster != true else {
            return Obstacle("does not have this cluster's namespace kube-system", next: checkInventory)
        }
        guard health.highestRevision >= savedRevision else {
            return Obstacle(
                "has lost data: it is at revision \(health.highestRevision), before the backup's \(savedRevision)",
                next: checkInventory
            )
        }
        let versions = try await changes.versions()
        guard let saved = versions.saved,
            let newest = (versions.kubelets.map(\.version) + [stored.version ?? saved]).max(),
            newest.minor > saved.minor
        else { return nil }
        return Obstacle(
            "has data of Kubernetes \(newest), which the backup's \(saved) may be unable to read",
            next: "choose a backup from after that upgrade"
        )
    }

    /// The etcd hosts and members that a restore would not stop, and that the API servers might still use.
    func leftOut() async throws -> [(node: String, address: String)] {
        let cluster = changes.facts.cluster
        var peers: [String] = []
        for host in changes.members {
            let found = try await changes.facts.read(EtcdInstallation(paths: cluster.paths), on: host.name)
            peers += found.peerURL.split(separator: ",").map { String($0).hostOfURL }
        }
        let saved = changes.backup.etcd.members.map { (node: $0.name, address: $0.peerURLs.first?.hostOfURL ?? "") }
        let unlisted = saved.filter { member in
            !peers.contains(member.address)
                && !cluster.etcdHosts.contains { $0.hasAddress(member.address) || $0.isCalled(member.address) }
        }
        let absent = cluster.etcdHosts.filter { changes.target.without.contains($0.name) }
        return absent.map { ($0.name.text, $0.clusterAddress) } + unlisted
    }

    /// Refuses unless the data can be kept, and returns the plan's lines.
    func requireToKeep() async throws -> [String] {
        if let defect {
            try requireKnownState()
            throw OperatorMessage.refusal(
                "the external etcd \(defect.text)",
                next: "\(defect.next). To replace its data with the backup's, leave out --no-restore-etcd"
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
        var lines = ["- the external etcd \(defect.text): its members are stopped, and their data is set aside"]
        if hasQuorum { lines.append("  to keep its data with --no-restore-etcd instead: \(defect.next)") }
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
        guard !hasQuorum, let first = withData.first,
            Quorum.holds(healthy: withData.count, of: changes.facts.cluster.etcdHosts.count)
        else { return }
        throw OperatorMessage.refusal(
            "the external etcd has no quorum, but a majority of its members still has the data: \(withData.map(\.host.text).listed)",
            next: "start them, check their certificates and their network, and add --no-restore-etcd. "
                + "If that data is damaged, stop etcd and move \(first.etcd.dataDirectory)/member away on those hosts"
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

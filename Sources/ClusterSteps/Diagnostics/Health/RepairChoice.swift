import BackupStore
import ClusterModel

/// Chooses the repairs that lose least, from what was seen: a pure function.
///
/// The order matters. Expired certificates make a healthy etcd look lost, and a restore would then lose writes for nothing.
struct RepairChoice {
    let cluster: Cluster
    let observations: [HostObservation]
    let damage: DamageObservation
    let means: RepairMeans
    let nodes: ClusterNodes.Value?
    let cannotRebuild: RestoreObstacle?
    /// Whether a host is served through the VIP although no master answers here.
    let isServedFromAfar: Bool

    var repairs: [Repair] {
        guard observations.contains(where: { $0.failure == nil }), !isServedFromAfar else { return [] }
        let ofWorkers = damage.certificates.sorted { $0.key < $1.key }.compactMap { expired(on: [$0]) }
        if let repair = expired(on: observations.compactMap { seen in seen.certificates.map { (seen.host.name, $0) } })
        {
            return [repair]
        }
        // Their issuer has to renew them, as the finding about them says.
        guard !observations.contains(where: hasExpiredEtcdCertificate) else { return [] }
        if let repair = allMastersGone { return [repair] }
        let members = MemberStates(cluster, observations, damage, backupRevision: means.newestGood?.revision)
        if let repair = stoppedByRun(members) { return [repair] }
        switch members.quorum {
        case .unknown: return []
        case .lost: return [lostQuorum(members)].compactMap(\.self)
        case .held:
            return wrongData(members).map { [$0] } ?? observations.compactMap { single($0, members) } + ofWorkers
        }
    }

    // MARK: The whole cluster

    private func expired(on hosts: [(HostName, HostCertificates.Value)]) -> Repair? {
        let found = hosts.map { host, value in
            let used = value.certificates.filter { $0.place == .file || $0.place == .kubeconfig }
            return (host: host, value: value, ended: used.filter { $0.notAfter.map { $0 <= value.now } ?? false })
        }.filter { !$0.ended.isEmpty }
        guard let first = found.first,
            CheckCertificates.Renewal(first.value, cluster.paths).isRepairedByRecovery(first.ended)
        else { return nil }
        let isOfWorker = cluster.host(named: first.host)?.role == .worker
        let parts = Repair.Scope.controlPlane.union([.vip, .capacity, .systemPods, .restarts, .aggregatedAPI])
        return Repair(
            scope: Repair.Scope(hosts: isOfWorker ? [first.host] : nil, parts: parts),
            cause: (
                .wrong, .certificates, found.map(\.host), "certificates have expired, among them \(first.ended[0].path)"
            ),
            advice: "Issue new certificates; no data is lost",
            command: means.command("certificates-recover")
        )
    }

    private func hasExpiredEtcdCertificate(_ seen: HostObservation) -> Bool {
        guard let value = seen.certificates else { return false }
        return value.certificates.contains { certificate in
            certificate.path.contains("etcd") && certificate.notAfter.map { $0 <= value.now } == true
        }
    }

    private var allMastersGone: Repair? {
        let masters = observations.filter { $0.host.has(.master) }
        guard masters.allSatisfy({ $0.isSilent || damage.bareMasters.contains($0.host.name) }) else { return nil }
        let silent = masters.filter(\.isSilent).map(\.host.name.text)
        let (advice, command) = rebuild
        guard silent.isEmpty else {
            return Repair(
                scope: Repair.Scope(
                    hosts: Set(masters.map(\.host.name)),
                    parts: Repair.Scope.controlPlane.union([.host])
                ),
                advice: "If \(silent.listed) cannot be started again, reinstall all masters. \(advice)",
                command: command,
                isConditional: true
            )
        }
        return Repair(
            scope: Repair.Scope(parts: Repair.Scope.controlPlane.union([.vip, .balancer, .capacity])),
            cause: (.down, .reinstalled, masters.map(\.host.name), Self.isBare),
            advice: advice,
            command: command
        )
    }

    private var rebuild: (advice: String, command: String?) {
        if means.sets?.isEmpty == true {
            return ("\(Self.noBackup). For a new cluster: rollbook run cluster-create --help", nil)
        }
        if let cannotRebuild { return (cannotRebuild.text, nil) }
        let flags =
            means.flags(toRestore: means.best, on: cluster)
            + (damage.mirror.map { ["--package-repository", $0] } ?? [])
        return (
            "Rebuild the masters from the backup; writes after it are lost",
            means.command("control-plane-rebuild", flags)
        )
    }

    private func stoppedByRun(_ members: MemberStates) -> Repair? {
        let parked = members.hosts(that: .parked)
        guard !parked.isEmpty else { return nil }
        return Repair(
            scope: Repair.Scope(hosts: Set(parked), parts: [.etcd]),
            advice:
                "A run of Rollbook, or an operator, has turned this member off. To see whether a run is unfinished: rollbook runs",
            command: nil
        )
    }

    private func lostQuorum(_ members: MemberStates) -> Repair? {
        // Starting a kubelet loses nothing, and the findings name it already.
        guard !members.hasQuorum(counting: .running, .stopped) else { return nil }
        let mayReturn = members.hasQuorum(counting: .running, .stopped, .failing, .silent)
        let doubtful = members.hosts(that: .failing, .silent).map(\.text).listed
        let condition = mayReturn ? "Starting etcd again on \(doubtful) loses nothing. If that is not possible: " : ""
        let (advice, command) = saveOrRestore(members)
        return Repair(
            scope: Repair.Scope(
                hosts: Set(cluster.etcdHosts.map(\.name)),
                parts: Repair.Scope.controlPlane.union([.host])
            ),
            cause: mayReturn
                ? nil : (.down, .etcdData, members.hosts(that: .empty, .bare, .stray), "its etcd data is gone"),
            advice: condition + advice,
            command: command,
            isConditional: mayReturn
        )
    }

    private func saveOrRestore(_ members: MemberStates) -> (advice: String, command: String?) {
        if let survivor = members.newest, survivor.revision > means.best?.revision ?? 0 {
            let advice =
                "\(survivor.host) has newer data than any backup. Save it first; rollbook health then prints the restore"
            return (advice, means.command("etcd-save-member", ["--host", survivor.host.text]))
        }
        guard means.sets == nil || means.best != nil else { return (Self.noBackup, nil) }
        let masters = observations.filter {
            $0.host.has(.master) && ($0.isSilent || damage.bareMasters.contains($0.host.name))
        }
        let gone = (masters.map(\.host.name) + members.hosts(that: .silent, .bare)).uniqued.map(\.text)
        let flags =
            means.flags(toRestore: means.best, on: cluster)
            + (gone.isEmpty ? [] : ["--powered-off", gone.joined(separator: ",")])
        let isComplete = members.newest != nil
        let advice =
            (gone.isEmpty ? "Restore etcd" : "Switch off \(gone.listed), then restore etcd")
            + (isComplete
                ? "; this backup has all writes of the members that are left" : "; writes after the backup are lost")
        return (advice, means.command("etcd-restore", flags))
    }

    /// etcd serves, but not the history that the last backup has.
    private func wrongData(_ members: MemberStates) -> Repair? {
        guard let backup = means.newestGood, let saved = backup.revision, let present = members.newest?.revision else {
            return nil
        }
        let uid = ServedCluster(by: observations.compactMap(\.api)).uid
        let hasOtherUID = !uid.isEmpty && means.clusterUID.map { $0 != uid } == true
        guard present < saved || hasOtherUID else { return nil }
        let what =
            hasOtherUID
            ? "etcd has lost its data: the namespace kube-system is not the one in backup \(backup.id)"
            : "etcd has lost data: it is at revision \(present), and backup \(backup.id) at \(saved)"
        return Repair(
            scope: Repair.Scope(
                parts: Repair.Scope.controlPlane.subtracting([.kubelet, .runtime, .unit]).union([
                    .dns, .service, .capacity,
                ])
            ),
            cause: (.wrong, .etcdData, [], what),
            advice:
                "If you have replaced the cluster or its data on purpose, take a new backup. Otherwise, restore etcd",
            command: means.command("etcd-restore", means.flags(toRestore: backup, on: cluster))
        )
    }

    // MARK: One host, while etcd has quorum

    private func single(_ seen: HostObservation, _ members: MemberStates) -> Repair? {
        let host = seen.host
        let state = members.states[host.name]
        let own = Repair.Scope(hosts: [host.name], parts: Repair.Scope.controlPlane.union([.host, .systemPods]))
        if seen.isSilent {
            return lost(host).map {
                Repair(
                    scope: Repair.Scope(hosts: [host.name], parts: [.host]),
                    advice: $0,
                    command: $1,
                    isConditional: true
                )
            }
        }
        if state == .bare || damage.bareMasters.contains(host.name) {
            let wasMember = members.isListed(host) || nodes?.node(of: host) != nil
            return Repair(
                scope: own,
                cause: (.down, .reinstalled, [host.name], Self.isBare),
                advice: "Bring it into the cluster; no data is lost",
                command: host.has(.master) && !wasMember ? means.command("node-join") : replacement(of: host)
            )
        }
        func replaceMember(_ reason: ReplaceableGate.Reason) -> String {
            means.command("etcd-member-replace", ["--host", host.name.text, "--reason", reason.rawValue])
        }
        let advice = "Replace the member; the others have all the data"
        switch state {
        case .empty:
            return Repair(
                scope: own,
                cause: (.down, .etcdData, [host.name], "its etcd data is gone"),
                advice: advice,
                command: replaceMember(.dead)
            )
        case .stray, .corrupt:
            let what = state == .stray ? "its etcd has started a cluster of its own" : "its etcd data is corrupt"
            let scope = Repair.Scope(parts: state == .stray ? [.etcdMembers, .apiServer, .unseen] : [.etcdMembers])
            return Repair(
                scope: scope,
                cause: (.down, .etcdData, [host.name], what),
                advice: advice,
                command: replaceMember(.badDisk)
            )
        case .failing:
            return Repair(
                scope: Repair.Scope(hosts: [host.name], parts: [.etcd]),
                advice: "If its data is damaged, replace the member; the others have all the data",
                command: replaceMember(.dead),
                isConditional: true
            )
        default: return nil
        }
    }

    private func lost(_ host: Host) -> (advice: String, command: String)? {
        if host.has(.master) || host.role == .etcd {
            return (
                "If the host is lost, reinstall it or put a new one in its place; no data is lost",
                replacement(of: host)
            )
        }
        guard host.role == .worker, !cluster.etcdHosts.contains(host) else { return nil }
        return (
            "If the host is lost, remove it from the cluster",
            means.command("node-remove", ["--host", host.name.text, "--dead"])
        )
    }

    private func replacement(of host: Host) -> String {
        means.command(host.has(.master) ? "master-replace" : "etcd-host-replace", ["--host", host.name.text])
    }

    private static let isBare = "the host has no files of a cluster: it is new, or was reinstalled"
    private static let noBackup =
        "This machine has no backup to restore. If there is a copy elsewhere: rollbook backups fetch --from PLACE"
}

extension HostObservation {
    /// The host does not answer. One that refuses Rollbook is there, and so is not silent.
    var isSilent: Bool { failure != nil && !isClosed }
}

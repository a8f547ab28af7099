import BackupStore
import ClusterModel

/// The repairs that can lose writes.
///
/// They ask the operator to switch hosts off or to reinstall them before any plan can refuse, so each needs more proof than the others.
extension RepairChoice {
    private typealias Remedy = (advice: String, command: Repair.Command?)

    private static let noBackup =
        "This machine has no backup to restore. If there is a copy elsewhere: rollbook backups fetch --from PLACE"

    func allMastersGone(_ members: MemberStates) -> Repair? {
        let masters = observations.filter { $0.host.has(.master) }
        guard masters.allSatisfy(isGone) else { return nil }
        let silent = masters.filter(\.isSilent).map(\.host.name.text)
        let keepsEtcd = members.quorum == .held && !cluster.etcdHosts.contains { $0.has(.master) }
        let saving = keepsEtcd ? nil : save(members)
        let (advice, command) = saving ?? rebuild(afterReinstalling: !silent.isEmpty, keepingEtcd: keepsEtcd)
        guard silent.isEmpty else {
            return Repair(
                scope: Repair.Scope(
                    hosts: Set(masters.map(\.host.name)),
                    parts: Repair.Scope.controlPlane.union([.host])
                ),
                advice:
                    "Check the network from this machine first. If \(silent.listed) cannot be started again: \(advice)",
                command: command,
                isConditional: true
            )
        }
        return Repair(
            scope: Repair.Scope(parts: Repair.Scope.controlPlane.union([.vip, .balancer, .capacity])),
            cause: (.down, .reinstalled, masters.map(\.host.name), Self.hostIsEmpty),
            advice: advice,
            command: command
        )
    }

    private func rebuild(afterReinstalling: Bool, keepingEtcd: Bool) -> Remedy {
        guard let backup = means.bestForRebuild else {
            let unusable =
                "This user can read no backup from which the masters can be rebuilt; see rollbook backups list"
            let why = cannotRebuild?.text ?? (means.sets?.isEmpty == true ? Self.noBackup : unusable)
            guard !afterReinstalling else {
                return ("Do not reinstall them, because their disks may have the only copy. \(why)", nil)
            }
            return (
                means.sets?.isEmpty == true ? "\(why). For a new cluster: rollbook run cluster-create --help" : why, nil
            )
        }
        let flags =
            means.flags(toRestore: backup, on: cluster) + (damage.mirror.map { ["--package-repository", $0] } ?? [])
            + (keepingEtcd ? ["--no-restore-etcd"] : [])
        let advice = afterReinstalling ? "Reinstall all masters, and rebuild them" : "Rebuild the masters"
        let loss = keepingEtcd ? "the external etcd keeps all writes" : "writes after it are lost"
        return ("\(advice) from the backup; \(loss)", means.command("control-plane-rebuild", flags))
    }

    func lostQuorum(_ members: MemberStates) -> Repair? {
        // A member behind a stopped kubelet has its data, and the findings name that kubelet already.
        guard members.hosts(that: .stopped).isEmpty, !isAPIUp(members) else { return nil }
        let doubtful = members.hosts(that: .failing, .silent).map(\.text)
        let (advice, command) = save(members) ?? restore(members)
        let scope = Repair.Scope(
            hosts: Set(cluster.etcdHosts.map(\.name)),
            parts: Repair.Scope.controlPlane.union([.host])
        )
        guard doubtful.isEmpty else {
            let condition =
                "First try to reach \(doubtful.listed) and to start etcd there, which loses nothing. If that fails: "
            return Repair(scope: scope, advice: condition + advice, command: command, isConditional: true)
        }
        let hosts = members.hosts(that: .empty, .reinstalled, .stray)
        return hosts.isEmpty
            ? nil
            : Repair(
                scope: scope,
                cause: (.down, .etcdData, hosts, "its etcd data is gone"),
                advice: advice,
                command: command
            )
    }

    /// An API server that serves has an etcd with quorum, even if this machine cannot reach the members.
    private func isAPIUp(_ members: MemberStates) -> Bool {
        let strays = members.hosts(that: .stray)
        let isReady = observations.contains { $0.api?.isReady == true && !strays.contains($0.host.name) }
        return isReady || strays.isEmpty && observations.isVIPAnswering
    }

    /// Nil unless a member has writes that no backup has.
    private func save(_ members: MemberStates) -> Remedy? {
        guard let survivor = members.newest, survivor.revision > means.best?.revision ?? 0 else { return nil }
        let advice =
            "\(survivor.host) has newer data than any backup. Save it first; rollbook health then prints the next step"
        return (advice, means.command("etcd-save-member", ["--host", survivor.host.text]))
    }

    private func restore(_ members: MemberStates) -> Remedy {
        guard means.sets == nil || means.best != nil else { return (Self.noBackup, nil) }
        let gone = observations.filter { isGone($0) && ($0.host.has(.master) || cluster.etcdHosts.contains($0.host)) }
            .map(\.host)
        guard !cluster.etcdHosts.allSatisfy(gone.contains) else {
            return ("A restore needs at least one etcd host; see Docs/Recovery.md", nil)
        }
        let names = gone.map(\.name.text)
        let flags =
            means.flags(toRestore: means.best, on: cluster)
            + (gone.isEmpty ? [] : ["--powered-off", names.joined(separator: ",")])
        let action = gone.isEmpty ? "Restore etcd" : "Switch off \(names.listed), then restore etcd"
        let loss =
            members.newest.map { "this backup has all writes that \($0.host) has" }
            ?? "writes after the backup are lost"
        return ("\(action); \(loss)", means.command("etcd-restore", flags))
    }

    private func isGone(_ seen: HostObservation) -> Bool { seen.isSilent || damage.emptyHosts.contains(seen.host.name) }

    /// etcd serves, but not the history that the last backup has.
    func wrongData(_ members: MemberStates) -> Repair? {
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
                "If you have replaced the cluster or its data on purpose, run nightly-backup with --accept-lost-data. Otherwise, restore etcd",
            command: means.command("etcd-restore", means.flags(toRestore: backup, on: cluster))
        )
    }
}

import ClusterModel
import RunEngine

/// What a run was for, as the beginning of its last line.
package struct Achievement: Equatable {
    package let text: String
    /// What users have lost.
    package var loss: String?
    /// What the operator still has to do once the run is done.
    package var next: String?

    init(_ text: String, loss: String? = nil, next: String? = nil) {
        self.text = text
        self.loss = loss
        self.next = next
    }
}

extension FinishedWork {
    /// The largest piece of work, because a restore also starts etcd, and a creation also joins nodes; nil if no step is known here.
    package var achievement: Achievement? {
        let candidates = [
            creation, rollback, rebuild, restore, kubernetesUpgrade, etcdUpgrade, runtimeUpgrade, patches,
            rotation, etcdRotation, nodeChange, memberChange, settings, certificates,
            defragmentation.map { Achievement($0) }, drills, network, stepWithItsOwnResult, savedBackup,
        ]
        return candidates.lazy.compactMap(\.self).first
    }

    private var creation: Achievement? {
        guard let version = entries(of: InitCluster.kind).first?.parameter("version") else { return nil }
        return hosts("node", of: InitCluster.kind, JoinNode.kind).map {
            Achievement("cluster created with Kubernetes \(version) on \($0)")
        }
    }

    private var patches: Achievement? {
        let parts = [
            hosts("host", of: PatchHost.kind).map { "\($0) patched" },
            hosts("host", of: RebootHost.kind).map { "\($0) rebooted" },
        ]
        return joined(parts)
    }

    private var nodeChange: Achievement? {
        let joined = hosts("node", of: JoinNode.kind)
        guard let removed = entries(of: ForgetNode.kind).first?.parameter("host") else {
            return joined.map { Achievement("\($0) joined") }
        }
        if let joined { return Achievement("\(removed) replaced" + (joined == removed ? "" : " by \(joined)")) }
        let staysInEtcd = cluster.topology == .external && cluster.etcdHosts.contains { $0.name.text == removed }
        let first =
            staysInEtcd ? "if etcd still lists it: rollbook run etcd-member-remove --host \(removed), then " : ""
        let inventory = cluster.host(called: removed)?.nodeEntriesOfInventory ?? "the inventory"
        return Achievement("\(removed) removed from the cluster", next: first + "remove it from \(inventory)")
    }

    private var memberChange: Achievement? {
        if let member = entries(of: PromoteEtcdMember.kind).last?.parameter("member") {
            let voters = outputs(of: PromoteEtcdMember.self).last.map {
                ", and etcd has \(counted($0.voters, "voter"))"
            }
            return Achievement("\(member) is a new etcd member" + (voters ?? ""))
        }
        guard let member = entries(of: RemoveEtcdMember.kind).last?.parameter("member") else { return nil }
        let left = outputs(of: RemoveEtcdMember.self).last.map { ", which has \(counted($0.left, "member")) now" }
        return Achievement(
            "\(member) removed from etcd" + (left ?? ""),
            next: "when the host is back, rollbook health prints the command that adds it"
        )
    }

    private var settings: Achievement? {
        joined([
            hosts("master", of: ApplySettings.kind).map { "settings of the control plane changed on \($0)" },
            hosts("node", of: ConfigureKubelet.kind).map { "settings of the kubelet changed on \($0)" },
            entries(of: ConfigureKubeProxy.kind).first.map { _ in "settings of kube-proxy changed" },
            hosts("master", of: PointAtEtcd.kind).map { "the API server uses the inventory's etcd members on \($0)" },
        ])
    }

    package var defragmentation: String? {
        let members = outputs(of: DefragmentEtcd.self)
        guard !members.isEmpty else { return nil }
        let freed = members.reduce(0) { $0 + Int64(clamping: $1.bytesBefore) - Int64(clamping: $1.bytesAfter) }
        return "\(counted(members.count, "etcd member")) defragmented, \(byteCount(max(0, freed))) freed"
    }

    private var drills: Achievement? {
        let verdicts = outputs(of: DrillFault.self).compactMap { $0?.verdict }
        guard !verdicts.isEmpty else { return nil }
        let clients = outputs(of: DrillFault.self).flatMap { $0?.clients ?? [] }
        let (new, kept) = (DrillResult.seconds(clients.gap("new")), DrillResult.seconds(clients.gap("kept")))
        return Achievement(
            "\(verdicts.count { $0 == .pass }) of \(counted(verdicts.count, "drill")) passed",
            loss: "the longest gap was \(new) for new connections, and \(kept) for kept ones"
        )
    }

    private var network: Achievement? {
        let balancers = hosts(
            "load balancer",
            of: ConfigureProxy.kind,
            ConfigureVRRP.kind,
            ConfigureIngress.kind,
            ConfigureMetrics.kind
        )
        return joined([
            hosts("host", of: OpenFirewall.kind).map { "firewall rules added on \($0)" },
            balancers.map { "\($0) configured" },
            hosts("master", of: InstallKubeVIP.kind).map { "kube-vip installed on \($0)" },
        ])
    }

    private var stepWithItsOwnResult: Achievement? {
        let kinds = [ProveEncryption.kind, RestoreObjects.kind, ReportRehearsal.kind, RehearseUpgrade.kind]
        if let note = entries.first(where: { kinds.contains($0.step.kind) })?.note { return Achievement(note) }
        guard let hosts = hosts("host", of: RequestCertificates.kind) else { return nil }
        return Achievement("requests written for \(hosts)", next: entries(of: RequestCertificates.kind).first?.note)
    }

    /// A backup that comes before a change is only a precaution.
    private var savedBackup: Achievement? {
        let later = entries.reversed().prefix { $0.step.kind != PublishBackup.kind }
        guard unfinished.isEmpty, later.allSatisfy({ $0.step.stepClass == .read }) else { return nil }
        let rest = later.isEmpty ? "" : ", and nothing else was changed"
        return outputs(of: PublishBackup.self).last.map { Achievement("backup \($0.id) saved" + rest) }
    }

    private func joined(_ parts: [String?]) -> Achievement? {
        let present = parts.compactMap(\.self)
        return present.isEmpty ? nil : Achievement(present.joined(separator: ", "))
    }
}

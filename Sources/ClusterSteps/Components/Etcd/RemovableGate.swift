import ClusterModel
import RunEngine

/// `etcd.removable`: the member of a host that was lost may be taken off the member list.
///
/// The host must be unreachable, or reinstalled and without etcd. On any other host etcd must be stopped first, and
/// etcd-member-replace does that. kubeadm joins a reinstalled host, and waits for ever (up to 1.32) while the host's old
/// member is on the list (kubeadm 1432).
struct RemovableGate: Gate {
    static let kind = "etcd.removable"
    static let summary =
        "The member of a host that cannot be reached, or has no etcd, can be removed without endangering the others"

    @Parameter("the host of the etcd member") var member: String

    func facts(in cluster: Cluster) -> [FactRequest] { EtcdSurvivors.facts(of: member, in: cluster) }

    func evaluate(_ facts: any FactReader) async throws -> GateVerdict {
        let host = try EtcdMemberParameter.host(member, in: facts.cluster)
        var isEmptyHost = false
        do {
            let found = try await facts.read(EtcdInstallation(paths: facts.cluster.paths), on: host.name)
            isEmptyHost = found.form == .none && !found.isRunning
            if !isEmptyHost {
                return .closed(
                    OperatorMessage(
                        .refused,
                        at: member,
                        "its host answers",
                        state: "Nothing was changed",
                        next: "rollbook run etcd-member-replace --host \(member) --reason dead"
                    )
                )
            }
        } catch  where error.message.code == .unreachable {
            // Only an unreachable host counts as lost. A different host key or an unreadable answer means that a machine is there.
        } catch  where error.message.code == .deadline {
            let next = "if it hangs for good, switch it off and try again; else \(TimeoutFactor.advice)"
            return .closed(
                OperatorMessage(.deadline, at: member, error.message.event, state: "Nothing was changed", next: next)
            )
        } catch {
            return .closed(error.message)
        }
        let view = try await EtcdSurvivors(facts, of: host)
        if let obstacle = view.obstacle(toRemoving: host) { return .closed(obstacle) }
        let voters = view.health.members.count { !$0.isLearner && $0 != view.entry }
        return .open(
            detail: "\(view.health.healthy.count) other members are healthy; of \(voters) that are left "
                + "\(Quorum.tolerated(voters: voters)) may fail",
            remarks: isEmptyHost ? ["its host answers, and has no etcd: no manifest, unit or process"] : []
        )
    }
}

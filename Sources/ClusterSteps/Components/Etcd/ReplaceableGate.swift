import ClusterModel
import RunEngine

/// `etcd.replaceable`: a member may be taken out of the cluster now, and added again without data.
///
/// Sources: etcd FAQ (quorum while members change), `server.go` `strictReconfigCheck`; a healthy member must not be replaced
/// because of a mistyped name.
struct ReplaceableGate: Gate {
    static let kind = "etcd.replaceable"
    static let summary = "A member can be removed and added again without endangering the others"

    enum Reason: String, ParameterValue, CaseIterable {
        /// Its etcd does not work, and its host does.
        case dead
        /// Its data or its disk is bad; etcd may still run.
        case badDisk = "bad-disk"
        /// Its host was recreated and has no data.
        case newHost = "new-host"
    }

    @Parameter("the host of the etcd member") var member: String
    @Parameter("why the member is replaced") var reason: Reason

    func facts(in cluster: Cluster) -> [FactRequest] {
        cluster.etcdHosts.map { FactRequest(EtcdStatus(pki: cluster.paths.pki), on: $0.name) }
            + EtcdSurvivors.facts(of: member, in: cluster)
    }

    func evaluate(_ facts: any FactReader) async throws -> GateVerdict {
        let host = try EtcdMemberParameter.host(member, in: facts.cluster)
        func closed(_ what: String, next: String) -> GateVerdict {
            .closed(OperatorMessage(.refused, at: member, what, state: "Nothing was changed", next: next))
        }
        let found: EtcdInstallation.Value
        do { found = try await facts.read(EtcdInstallation(paths: facts.cluster.paths), on: host.name) } catch {
            return closed(
                "its host cannot be reached: \(error.message.event)",
                next: "rollbook run etcd-member-remove --host \(member), and run this again when the host is back"
            )
        }
        let view = try await EtcdSurvivors(facts, of: host)
        guard found.form != .none else {
            let (what, next) = obstacleOfEmptyHost(host, in: facts.cluster)
            return closed(what, next: next)
        }
        if let obstacle = view.obstacle(toRemoving: host) { return .closed(obstacle) }
        let own = EtcdStatus.Value(await facts.look(at: EtcdStatus(pki: facts.cluster.paths.pki), on: host.name))
        let works = own.answers && own.leader != 0 && own.errors.isEmpty && view.entry?.id == own.memberID
        switch reason {
        case .dead where own.couldNotLook == true:
            return closed(
                "its etcd cannot be asked, so it is not known to be dead: \(own.problem ?? "no answer")",
                next: "look again: rollbook facts --only etcd.status"
            )
        case .dead where works:
            return closed(
                "its etcd works (revision \(own.revision)); it is not dead",
                next:
                    "look again: rollbook facts --only etcd.status; to replace it anyway, use --reason bad-disk"
            )
        case .newHost where found.hasData:
            return closed(
                "there is data in \(found.dataDirectory), so this is not a new host",
                next: "--reason bad-disk keeps that data aside"
            )
        default: break
        }
        let voters = view.health.members.count { !$0.isLearner && $0 != view.entry }
        return .open(
            detail: "\(view.health.healthy.count) other members are healthy; without \(member), "
                + "\(Quorum.tolerated(voters: voters)) more may fail until it is back",
            remarks: works ? ["its etcd works now, and will be stopped"] : []
        )
    }

    /// What a reinstalled host lacks, and how to create it.
    private func obstacleOfEmptyHost(
        _ host: Host,
        in cluster: Cluster
    ) -> (what: String, next: String) {
        guard cluster.topology == .stacked else {
            return (
                "there is neither a manifest nor a unit of etcd on its host",
                "rollbook run etcd-host-replace --host \(host.name), if Rollbook has created this etcd. Else set up etcd "
                    + "there as on the other hosts (unit, environment file, certificates) and leave it stopped; then run this again"
            )
        }
        return (
            "there is neither a manifest nor a unit of etcd on its host; kubeadm makes them when the master joins again",
            "rollbook run master-replace --host \(host.name)"
        )
    }
}

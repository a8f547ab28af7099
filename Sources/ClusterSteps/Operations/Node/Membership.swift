import ClusterModel
import RunEngine

/// What the API and etcd know of one host, asked of the other masters; the host may be dead, or gone from the inventory.
struct Membership {
    let api: KubernetesAPI
    let node: NodeEntry?
    /// Whether its kubelet renews its lease.
    let isAlive: Bool
    let member: EtcdMemberEntry?
    /// The health of the other members; nil if the host has nothing to do with etcd.
    private let etcd: EtcdHealth?
    private let cluster: Cluster

    init(of name: String, _ facts: any FactReader) async throws {
        cluster = facts.cluster
        let host = facts.cluster.host(called: name)
        api = try await KubernetesAPI.chosen(facts, avoiding: host?.name)
        let nodes = try await facts.read(ClusterNodes(api), on: api.master.name)
        node = host.map(nodes.node) ?? nodes.nodes.first { $0.name == name }
        isAlive = node?.renewed.map { nodes.clock.seconds - $0.seconds <= NodeEntry.leaseSeconds } ?? false
        let isOfEtcd = facts.cluster.topology == .stacked && host.map(facts.cluster.etcdHosts.contains) != false
        etcd = isOfEtcd ? await EtcdHealth.read(facts, except: host.map { [$0.name] } ?? []) : nil
        member = etcd?.members.first {
            $0.name == name || $0.peerURLs.contains { host?.hasAddress($0.hostOfURL) == true }
        }
    }

    /// The master at a member's address; a member need not have its host's name.
    ///
    /// A worker at that address is another machine, which has been given the address of a lost master.
    func host(of member: EtcdMemberEntry) -> Host? {
        cluster.hosts(in: .master).first { host in member.peerURLs.contains { host.hasAddress($0.hostOfURL) } }
    }

    /// Refuses if no other member reported the member list, because `member` is then nil even if the host is a member.
    func requireListOfMembers() throws {
        guard let etcd, etcd.members.isEmpty else { return }
        let reason = (etcd.degradations + etcd.refusals).first?.description ?? "no member lists the others"
        throw OperatorMessage.refusal(
            "the host's etcd membership cannot be determined: \(reason)",
            next: Diagnosis.etcdMembers
        )
    }

    /// How many more members may fail while this one is not a voter.
    var margin: String? {
        etcd.map { health in
            let voters = health.members.count { !$0.isLearner && $0 != member }
            let spare = Quorum.tolerated(voters: voters)
            return
                "without it etcd has \(counted(voters, "voter")), of which \(spare == 0 ? "NONE" : "\(spare)") may fail"
        }
    }

    /// The member list changes only while every other member is a healthy voter.
    var obstacle: OperatorMessage? {
        guard let etcd else { return nil }
        let healthy = Set(etcd.healthy.map(\.status.memberID))
        guard !healthy.isEmpty, !etcd.members.isEmpty else {
            return .refusal("no other etcd member is healthy", next: Diagnosis.etcdMembers)
        }
        if let member, healthy.contains(member.id) {
            return .refusal("its etcd member runs on another host of the inventory", next: Diagnosis.etcdMembers)
        }
        if let (host, status) = etcd.unasked.first {
            return .refusal(
                "the etcd member on \(host) cannot be asked: \(status.problem ?? "")",
                next: Diagnosis.etcdMembers
            )
        }
        return etcd.members.first { $0 != member && ($0.isLearner || !healthy.contains($0.id)) }.map {
            .refusal(
                "the etcd member \($0.name.isEmpty ? $0.hexID : $0.name) is not a healthy voter",
                next: "repair that member, or: " + removal(of: $0)
            )
        }
    }

    private func removal(of member: EtcdMemberEntry) -> String {
        let name = host(of: member)?.name.text ?? member.name
        return name.isEmpty ? "etcdctl member remove \(member.hexID)" : "rollbook run master-replace --host \(name)"
    }

    /// kubeadm would wait for ever for a dead member (kubeadm 1432), and refuses a name that is taken.
    func obstacle(toJoining host: Host) -> OperatorMessage? {
        guard node != nil || member != nil else { return obstacle }
        let command =
            host.has(.master)
            ? "master-replace --host \(host.name)" : "node-remove --host \(host.name) --dead"
        return .refusal("the cluster still knows an earlier \(host.name)", next: "rollbook run \(command)")
    }

    /// Removes its member from etcd, and deletes its Node.
    func removeFromCluster(_ context: StepContext) async throws {
        try requireListOfMembers()
        if let member {
            if let obstacle { throw obstacle }
            let through = etcd?.healthy.first.flatMap { context.cluster.host(named: $0.host) }
            try await context.output(
                of: RemoteCommand(
                    Script.removeEtcdMember,
                    [context.cluster.paths.pki, member.hexID, String(member.id)]
                ),
                on: through
            )
        }
        if let node { try await api.kubectl(["delete", "node", node.name, "--ignore-not-found"], in: context) }
    }
}

import ClusterModel
import RunEngine

/// `node.reset`: removes what kubeadm, the kubelet and the CNI made on a host that has left the cluster.
///
/// `kubeadm reset` is not used: it deletes etcd's data, and exits with 0 when it could not remove the member (kubernetes 79324).
struct ResetNode: RepeatableStep {
    static let kind = "node.reset"
    static let summary = "Clean a host that has left the cluster; etcd's data and local volumes stay"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.irreversible(reason: "its certificates are deleted; node-join makes it a node again")
    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, isDisruptive: true) }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let leftovers = try await facts.leftovers(on: target.name)
        guard !leftovers.files.isEmpty else { return .noop("the host has no cluster files") }
        let unbound = UnboundFacts(facts)
        try await requireOurs(target.name, leftovers, unbound)
        try await facts.requireRuntimeClient(on: target.name)
        let unit =
            try await hasMemberAsUnit(try target.requiredHost, unbound)
            ? "disable etcd.service (its certificates stay), " : ""
        let reset = PlannedChange(
            "\(unit)stop its containers, and delete its certificates, kubeconfigs and network setup; etcd's data is renamed, and local volumes stay"
        )
        let manifest = await KubeVIPMasters(facts, on: target).pods.first { $0.master.name == target.name }?.pod
            .manifest
        return .change([reset] + (manifest.map { [PlannedChange("move \($0) out of its folder")] } ?? []))
    }

    /// Only the CA shows that a node belongs to this cluster, so a host without a CA must not be able to work as a node at all.
    private func requireOurs(
        _ host: HostName,
        _ leftovers: ClusterLeftovers.Value,
        _ facts: any FactReader
    ) async throws {
        let check = "check its address in the inventory"
        let authority = CertificateAuthority(pki: facts.cluster.paths.pki)
        guard let own = try await facts.read(authority, on: host).fingerprint else {
            if let folder = leftovers.otherDistribution {
                throw OperatorMessage.refusal("the host has \(folder), which is not kubeadm's", next: check)
            }
            guard let file = leftovers.files.first(where: { $0.hasSuffix("/kubelet.conf") }) else { return }
            throw OperatorMessage.refusal(
                "the host has \(file), but no readable \(facts.cluster.paths.pki)/ca.crt to show whose node it is",
                next: "\(check); if that is right, install openssl there, or copy ca.crt from a master"
            )
        }
        let ours = try await facts.read(authority, on: KubernetesAPI.chosen(facts, avoiding: host).master.name)
        guard own == ours.fingerprint || ours.retired?.contains(own) == true else {
            throw OperatorMessage.refusal("the host belongs to another cluster: its CA differs", next: check)
        }
    }

    /// Whether the member that has left is a systemd unit; refuses a host with a member that is not known to have left.
    private func hasMemberAsUnit(_ host: Host, _ facts: any FactReader) async throws -> Bool {
        try facts.cluster.requireNoExternalMember(on: host)
        let installed = try await facts.read(EtcdInstallation(paths: facts.cluster.paths), on: host.name)
        if facts.cluster.etcdHosts.contains(host) {
            guard installed.form == .unit else { return false }
            // The member is still listed while the plan is made.
            let member = try await Membership(of: host.name.text, facts).member
            if let member,
                !installed.peerURL.split(separator: ",").contains(where: { member.peerURLs.contains(String($0)) })
            {
                throw OperatorMessage.refusal(
                    "its etcd.service, at \(installed.peerURL), is not the member \(member.name) of this cluster",
                    next: "put the member's manifest back, or: rollbook run etcd-member-remove --host \(host.name)"
                )
            }
            return true
        }
        guard installed.form != .staticPod else {
            throw OperatorMessage.refusal(
                "the host has etcd's static pod, but neither the inventory nor etcd names it as a member",
                next: "if that etcd is not needed, move \(facts.cluster.paths.kubernetes)/manifests/etcd.yaml away"
            )
        }
        return false
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let left = try await Membership(of: context.target.name.text, context.facts)
        try left.requireListOfMembers()
        guard left.node == nil, left.member == nil else {
            throw OperatorMessage.refusal("the host is still in the cluster", next: "put node.forget before this step")
        }
        let paths = context.cluster.paths
        let unit = try await hasMemberAsUnit(try context.target.requiredHost, context.facts) ? ["unit"] : []
        let printed = try await context.guarded(
            paths.command(Script.resetNode, [paths.etcdData, context.run.text, "all"] + unit),
            deadline: .minutes(20)
        ).text
        let host = try context.target.requiredHost
        return StepNote((printed.lines + ["remove \(host.name) from \(host.nodeEntriesOfInventory)"]).listed)
    }
}

extension Host {
    /// Where the operator must remove a node that has left; a load balancer on it goes on running, and may have the VIP.
    var nodeEntriesOfInventory: String {
        has(.loadBalancer) ? "the inventory's masters and workers, but keep it as a load balancer" : "the inventory"
    }
}

import ClusterModel
import RunEngine

/// The view from the other members while one member is removed, added or inspected.
///
/// Membership changes go through another member: the first healthy one in inventory order, so
/// that plan and run choose the same member as long as it stays healthy.
struct EtcdSurvivors: Sendable {
    let health: EtcdHealth
    /// The entry of the affected member in the member list.
    let entry: EtcdMemberEntry?
    /// The member's name and peer URL, from its host's configuration; else the listed name, or kubeadm's defaults.
    let name: String
    let peerURL: String

    init(health: EtcdHealth, entry: EtcdMemberEntry?, name: String, peerURL: String) {
        (self.health, self.entry, self.name, self.peerURL) = (health, entry, name, peerURL)
    }

    /// Reads every member but the one on `host`, whose own etcd need not run.
    ///
    /// - Throws: `OperatorMessage` when the member list names another machine by the host's name, or another name by its address.
    init(_ facts: any FactReader, of host: Host) async throws {
        let cluster = facts.cluster
        var installation: EtcdInstallation.Value?
        if case .seen(let found) = await facts.look(at: EtcdInstallation(paths: cluster.paths), on: host.name) {
            installation = found
        }
        health = await EtcdHealth.read(facts, except: [host.name])
        let names = [installation?.name, Self.listedName(of: host, in: health, cluster)]
        name = names.compactMap(\.self).first { !$0.isEmpty } ?? host.name.text
        let address = host.clusterAddress.contains(":") ? "[\(host.clusterAddress)]" : host.clusterAddress
        peerURL = installation.flatMap { $0.peerURL.isEmpty ? nil : $0.peerURL } ?? "https://\(address):2380"
        entry = try Self.entry(named: name, at: host.clusterAddress, in: health.members)
    }

    /// The name of the member at the host's address, unless that member belongs to another host.
    ///
    /// A lost host cannot say what its member is called, and the name need not be the host's: Kubespray has etcd1 on the first master.
    private static func listedName(of host: Host, in health: EtcdHealth, _ cluster: Cluster) -> String? {
        guard let member = members(at: host.clusterAddress, in: health.members).first else { return nil }
        let answersElsewhere = health.statuses.contains { $0.status.memberID == member.id }
        let hasOtherHostsName = cluster.etcdHosts.contains { $0.name != host.name && $0.name.text == member.name }
        return answersElsewhere || hasOtherHostsName ? nil : member.name
    }

    private static func members(at address: String, in members: [EtcdMemberEntry]) -> [EtcdMemberEntry] {
        members.filter { $0.peerURLs.contains { IPAddress.areSame($0.hostOfURL, address) } }
    }

    /// Whether this run has removed the host's member from the list; etcd must then not start with the old data.
    ///
    /// - Throws: when a recorded output cannot be read back.
    static func isOff(_ context: StepContext) throws -> Bool {
        let kinds = [RemoveEtcdMember.kind, AddEtcdMember.kind]
        return try context.resultsOfAllStages(of: kinds[0], kinds[1]).contains { $0.succeeded && $0.output != .null }
    }

    /// The member in a list that was read later.
    func entry(in members: [EtcdMemberEntry]) throws(OperatorMessage) -> EtcdMemberEntry? {
        try Self.entry(named: name, at: peerURL.hostOfURL, in: members)
    }

    /// The facts that a view relies on, for reading ahead.
    static func facts(of member: String, in cluster: Cluster) -> [FactRequest] {
        cluster.etcdHosts.map { host in
            host.name.text == member
                ? FactRequest(EtcdInstallation(paths: cluster.paths), on: host.name)
                : FactRequest(EtcdStatus(pki: cluster.paths.pki), on: host.name)
        }
    }

    /// The host through which members are changed, or nil when none is healthy.
    var chosen: HostName? { health.healthy.first { !$0.status.isLearner }?.host }

    /// Finds the member with this name and address; both must match (etcd itself compares neither).
    static func entry(
        named name: String,
        at address: String,
        in members: [EtcdMemberEntry]
    ) throws(OperatorMessage) -> EtcdMemberEntry? {
        let byAddress = Self.members(at: address, in: members)
        let byName = members.filter { $0.name == name }
        guard byAddress.count <= 1, byName.count <= 1 else {
            throw OperatorMessage(.refused, at: name, "the member list has its name or address more than once")
        }
        if let named = byName.first, named != byAddress.first {
            throw OperatorMessage(
                .refused,
                at: name,
                "member \(named.hexID) has its name but the peer address \(named.peerURLs.joined(separator: ",")), "
                    + "not \(address)",
                state: "Nothing was changed",
                next: "compare the inventory with: etcdctl member list"
            )
        }
        guard let found = byAddress.first else { return nil }
        guard found.name.isEmpty || found.name == name else {
            throw OperatorMessage(
                .refused,
                at: name,
                "the member at its address \(address) is called \(found.name)",
                state: "Nothing was changed",
                next: "compare the inventory with: etcdctl member list"
            )
        }
        return found
    }

    /// Why the member may not be taken out of the cluster now; nil when all others are healthy and keep quorum without it.
    ///
    /// A second unhealthy member always blocks the removal, even if quorum would hold: the shorter list leaves less margin.
    func obstacle(toRemoving host: Host) -> OperatorMessage? {
        let voters = health.members.count { !$0.isLearner } - (entry.map { $0.isLearner ? 0 : 1 } ?? 0)
        let healthy = health.healthy.count { !$0.status.isLearner }
        func refuse(_ what: String, _ next: String) -> OperatorMessage {
            OperatorMessage(.refused, at: host.name.text, what, state: "Nothing was changed", next: next)
        }
        if health.statuses.isEmpty {
            return refuse(
                "this is the only etcd member, so there is none to copy the data from",
                "rollbook plan etcd-restore"
            )
        }
        guard health.healthy.isEmpty || Quorum.holds(healthy: healthy, of: voters) else {
            return refuse(
                "without it \(healthy) of \(voters) voters would be healthy, \(Quorum.needed(voters: voters)) are needed",
                "bring the others back first: rollbook facts --only etcd.status"
            )
        }
        // An alarm of the member that is being removed is a reason to replace it, and does not block.
        let problems = health.refusals + health.degradations.filter { $0.alarm != nil }
        if let first = problems.first(where: { $0.alarm == nil || $0.alarm?.member != entry?.id }) {
            return refuse(first.description, "rollbook facts --only etcd.status")
        }
        if let sick = health.statuses.first(where: { status in !health.healthy.contains { $0.host == status.host } }) {
            return refuse(
                "another member is not healthy: \(sick.host): \(sick.status.problem ?? sick.status.errors.joined(separator: ", "))",
                "bring \(sick.host) back first"
            )
        }
        if let learner = health.members.first(where: { $0.isLearner && $0 != entry }) {
            return refuse(
                "member \(learner.hexID) (\(learner.peerURLs.joined(separator: ","))) is still a learner",
                "let that replacement finish first, or remove the learner: etcdctl member remove \(learner.hexID)"
            )
        }
        let known = Set(health.healthy.map(\.status.memberID))
        if let other = health.members.first(where: { $0 != entry && !known.contains($0.id) }) {
            return refuse(
                "another member is on no host of the inventory: \(other.name.isEmpty ? "never started" : other.name) "
                    + "(\(other.hexID), \(other.peerURLs.joined(separator: ",")))",
                "compare the inventory with: etcdctl member list"
            )
        }
        return nil
    }
}

/// The member a step is about, as runbooks give it.
struct EtcdMemberParameter {
    /// The host of that name.
    ///
    /// - Throws: `OperatorMessage` with code `invalidInput` if the host does not run etcd.
    static func host(_ name: String, in cluster: Cluster) throws(OperatorMessage) -> Host {
        if let host = cluster.etcdHosts.first(where: { $0.name.text == name }) { return host }
        throw OperatorMessage(
            .invalidInput,
            at: name,
            "does not run etcd; these hosts do: \(cluster.etcdHosts.map(\.name.text).joined(separator: ", "))"
        )
    }
}

import ClusterModel
import RunEngine

/// Refuses a new host if firewalls would block its cluster traffic: it would fail minutes later, when `kubeadm init` cannot be undone.
///
/// Only traffic to or from that host counts. Traffic between the other hosts already works, whatever their rules seem to say.
struct FirewallRefusal {
    /// The check of `preflight` whose severity in the inventory also decides here.
    static let check = "firewall"
    static let advice = "rollbook run firewall-open; its plan has the commands"

    let newcomer: Host
    let facts: any FactReader

    func require(_ needed: KeyPath<NeededTraffic, [NeededTraffic.Need]>, among hosts: [Host]) async throws {
        let cluster = facts.cluster
        guard cluster.policy(of: Self.check).severity == .fail else { return }
        let facts = UnboundFacts(facts)

        let own = try await facts.read(HostSecurity(of: newcomer), on: newcomer.name)
        if let failure = own.firewalldFailure(on: newcomer.name) { throw failure }
        let closed = own.closed(among: NeededTraffic(host: newcomer, cluster: cluster)[keyPath: needed])
        guard closed.isEmpty else {
            let programs = own.firewalls.map(\.program.rawValue).listed
            let senders = cluster.named(closed.map(\.source.first))
            throw refusal("\(programs) does not let \(list(closed)) in" + (senders.isEmpty ? "" : " from \(senders)"))
        }

        for host in hosts where host.name != newcomer.name {
            let needs = NeededTraffic(host: host, cluster: cluster)[keyPath: needed].filter(mayBeFromNewcomer)
            // A host that is down must not keep its replacement out.
            guard !needs.isEmpty, case .seen(let state) = await facts.look(at: HostSecurity(of: host), on: host.name)
            else { continue }
            if let failure = state.firewalldFailure(on: host.name) { throw failure }
            let closed = state.closed(among: needs)
            guard closed.isEmpty else {
                throw refusal("the firewall of \(host.name) does not let \(list(closed)) in from this host")
            }
        }
    }

    private func mayBeFromNewcomer(_ need: NeededTraffic.Need) -> Bool {
        need.source.first != need.source.last || need.source.first == IPAddress(newcomer.clusterAddress)
    }

    private func list(_ needs: [NeededTraffic.Need]) -> String {
        Set(needs.map(\.traffic)).sorted().map(\.description).listed
    }

    private func refusal(_ event: String) -> OperatorMessage {
        .refusal(event, next: Self.advice)
    }
}

extension HostSecurity.Value {
    fileprivate func closed(among needs: [NeededTraffic.Need]) -> [NeededTraffic.Need] {
        firewalls.flatMap { $0.closed(among: needs, through: interface) }
    }
}

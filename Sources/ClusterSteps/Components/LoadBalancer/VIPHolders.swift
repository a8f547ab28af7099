import ClusterModel
import RunEngine

/// Who holds the VIP: among the load balancers, or among the masters where there are none.
struct VIPHolders {
    private(set) var holders: [HostName] = []
    /// Hosts whose addresses could not be read; each of them may hold it too.
    private(set) var unseen: [HostName] = []

    init(_ facts: any FactReader) async {
        let cluster = facts.cluster
        for host in cluster.hosts(in: cluster.hosts(in: .loadBalancer).isEmpty ? .master : .loadBalancer) {
            switch await facts.holdsVIP(host.name) {
            case .seen(true): holders.append(host.name)
            case .seen(false): break
            case .couldNotLook: unseen.append(host.name)
            }
        }
    }

    /// As in "the VIP is on …".
    var text: String {
        let names = holders.map(\.text).listed
        guard !unseen.isEmpty else { return holders.isEmpty ? "no host" : names }
        return "\(holders.isEmpty ? "no host that answered" : names) (\(unseen.map(\.text).listed) could not be asked)"
    }
}

extension FactReader {
    func holdsVIP(_ host: HostName) async -> Look<Bool> {
        guard let vip = cluster.vip.flatMap({ IPAddress($0) }) else { return .seen(false) }
        switch await look(at: HostAddresses(cluster.paths), on: host) {
        case .seen(let found) where found.isKnown: return .seen(found.holds(vip) != nil)
        case .seen: return .couldNotLook(.refusal(HostAddresses.withoutIP, next: "install iproute2"))
        case .couldNotLook(let why): return .couldNotLook(why)
        }
    }

    /// Whether any master gets an answer through the VIP: then another device may have it, or the loopback of hosts that announce it.
    var isVIPAnswering: Bool {
        get async {
            for master in cluster.hosts(in: .master) {
                let look = await look(at: VIPReadiness(from: master, in: cluster), on: master.name)
                if case .seen(let answer) = look, answer.problem == nil { return true }
            }
            return false
        }
    }

    /// The reason for a step to handle this host last.
    func reasonOfVIP(on host: HostName) async -> String? {
        if case .seen(true) = await holdsVIP(host) { "it holds the VIP" } else { nil }
    }
}

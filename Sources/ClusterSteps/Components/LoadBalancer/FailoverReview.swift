import ClusterModel
import RunEngine

/// Why the VIP would not leave a load balancer whose proxy has died, or would be on two at once.
struct FailoverReview {
    static let remedy = "rollbook plan load-balancers-configure --overwrite"
    /// Seconds from which a check counts as slow; clients commonly time out then.
    static let slow = 10

    /// What the configuration proves to be wrong.
    private let errors: [String]
    /// Why keepalived's checks would not move the VIP; a notify script or a systemd unit may still do so.
    private let doubts: [String]

    var faults: [String] { errors + doubts }

    init(
        _ host: Host,
        _ instance: KeepalivedConfiguration.Instance?,
        peers: [(Host, KeepalivedConfiguration.Instance?)]
    ) {
        func member(_ host: Host, _ instance: KeepalivedConfiguration.Instance?) -> VIPFailover.Member? {
            instance.map { VIPFailover.Member(name: host.name, address: host.clusterAddress, instance: $0) }
        }
        guard let own = member(host, instance) else {
            (errors, doubts) = (["no vrrp_instance has the VIP"], [])
            return
        }
        let failover = VIPFailover(own: own, others: peers.compactMap(member))
        let isBlind = own.instance.tracks.isEmpty && !peers.isEmpty
        let stays =
            failover.outcome.flatMap { $0.moves ? nil : $0.stays }
            ?? (isBlind ? ["\(own.instance.name) has no check"] : [])
        errors = failover.disagreements.map { "keepalived's \($0): each would hold the VIP" }
        doubts = stays.map { "the VIP would stay on a dead proxy: \($0)" }
    }

    /// Refuses the first fault, with `preface` before it; returns the warning if the operator has ignored it.
    func requireNoFault(_ preface: String = "", next: String, _ ignored: IgnoredNames) throws -> String? {
        if let error = errors.first { throw OperatorMessage.refusal(preface + error, next: next) }
        guard let doubt = doubts.first else { return nil }
        return try ignored.warning(orRefusal: .vipFailover, preface + doubt, next: next)
    }
}

extension KeepalivedConfiguration.Instance {
    /// What slow checks cost clients; nil if they are fast enough.
    var slowness: String? {
        // The standby waits three advertisements, unless the holder says that it leaves, as it does for a check without a weight.
        let silence = 3 * Int(UInt8(advertInterval.prefix { $0 != "." }) ?? 1) + 1
        if silence > FailoverReview.slow {
            return "with advert_int \(advertInterval), a dead host keeps the VIP for \(silence) s"
        }
        guard let seconds = tracks.map({ ($0.seconds ?? 0) + ($0.weight == 0 ? 1 : silence) }).min(),
            seconds > FailoverReview.slow
        else { return nil }
        return "keepalived's checks leave the VIP on a dead proxy for up to \(seconds) s"
    }
}

extension HAProxyBackends {
    /// What slow checks cost clients; nil if they are fast enough.
    func slowness(for cluster: Cluster) -> String? {
        let servers = APIRoute(sections, of: cluster).toCheck.flatMap(\.servers)
        guard let seconds = servers.compactMap(\.seconds).max(), seconds > FailoverReview.slow else { return nil }
        return "HAProxy's checks send clients to a dead API server for up to \(seconds) s"
    }

    /// Seconds until a server with these options counts as down; later options override earlier ones.
    static func detection(_ options: [String]) -> Int {
        func value(_ key: String) -> String? { options.dropLast().lastIndex(of: key).map { options[$0 + 1] } }
        // HAProxy's own limit, which also keeps the sum below from overflowing.
        func interval(_ text: String) -> Int { min(milliseconds(text), Int(Int32.max)) }
        let inter = interval(value("inter") ?? "2s")
        let fall = Int(value("fall").flatMap { UInt8($0) } ?? 3)
        return (inter + (fall - 1) * (value("fastinter").map(interval) ?? inter)) / 1000
    }
}

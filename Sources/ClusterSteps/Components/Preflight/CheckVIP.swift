import ClusterModel
import RunEngine

/// `preflight.vip`: the VIP is held once, by a load balancer, and can move after the next boot.
///
/// Read on every host, because a neighbour table shows only who answered last: with two holders both answer every request for
/// the address. Where the inventory has no load balancers, masters may hold it. An address on the loopback (direct routing)
/// is not held, because the host does not answer ARP for it. The VIP may be moved from a container: keepalived, or kube-vip on
/// the masters. Sources: keepalived.conf(5); keepalived#2649.
struct CheckVIP: PreflightCheck {
    static let name = "vip"
    static let title = "VIP"
    static let summary = "The VIP is held exactly once, and by a load balancer"

    func concerns(_ host: Host, in cluster: Cluster) -> Bool { true }

    func facts(on target: StepTarget) -> [FactRequest] {
        guard let host = target.host, target.cluster.vip != nil else { return [] }
        let fact = HostAddresses(target.cluster.paths)
        guard Self.mayHold(host, in: target.cluster) else { return [FactRequest(fact, on: host.name)] }
        return target.cluster.hosts.map { FactRequest(fact, on: $0.name) }
            + target.cluster.hosts(in: .master).map {
                FactRequest(VIPReadiness(from: $0, in: target.cluster), on: $0.name)
            }
    }

    private static func mayHold(_ host: Host, in cluster: Cluster) -> Bool {
        host.has(cluster.hosts(in: .loadBalancer).isEmpty ? .master : .loadBalancer)
    }

    func assess(_ facts: any FactReader, on host: Host) async throws -> Assessment {
        let cluster = facts.cluster
        guard let vip = cluster.vip, let address = IPAddress(vip) else {
            return .ok("there is no VIP in the inventory")
        }
        let fact = HostAddresses(cluster.paths)
        let own = try await facts.read(fact, on: host.name)
        if !own.isKnown {
            return .fail(
                HostAddresses.withoutIP,
                remedy: "apt-get install iproute2, or dnf install iproute"
            )
        }
        guard Self.mayHold(host, in: cluster) || own.mover != nil else {
            guard let place = own.holds(address) else { return .ok("it does not hold the VIP\(own.loopback(address))") }
            return .fail(
                "it holds the VIP \(vip) on \(place.link), and is not a load balancer",
                remedy: "ip addr del \(place.prefix) dev \(place.link)"
            )
        }
        let others = await SharedReading(facts, of: cluster.hosts.filter { $0.name != host.name }) { _ in fact }
        let known = cluster.hosts.compactMap { each -> (host: Host, value: HostAddresses.Value)? in
            each.name == host.name ? (each, own) : others.known.first { $0.host.name == each.name && $0.value.isKnown }
        }
        let holders = known.filter { $0.value.holds(address) != nil }
        if holders.isEmpty, await facts.isVIPAnswering {
            return .ok(
                "the VIP \(vip) is on no host of the inventory, and an API server answers through it\(others.remark)"
            )
        }
        if let problem = Self.problem(
            vip,
            holders,
            known.filter { Self.mayHold($0.host, in: cluster) },
            others,
            cluster
        ) {
            return problem
        }
        return Self.check(own, on: host, holder: holders.first?.host, vip) { text in
            text + own.loopback(address) + others.remark
        }
    }

    /// What is wrong with the VIP as a whole: reported on every load balancer.
    private static func problem(
        _ vip: String,
        _ holders: [(host: Host, value: HostAddresses.Value)],
        _ balancers: [(host: Host, value: HostAddresses.Value)],
        _ others: SharedReading<HostAddresses.Value>,
        _ cluster: Cluster
    ) -> Assessment? {
        func names(_ hosts: [(host: Host, value: HostAddresses.Value)], _ joint: String = ", ") -> String {
            hosts.map(\.host.name.text).joined(separator: joint)
        }
        if holders.count > 1 {
            let dead = holders.first { !$0.value.isMoved && mayHold($0.host, in: cluster) }
            let stranger = holders.first { !mayHold($0.host, in: cluster) && $0.value.mover == nil }
            let remedy =
                if let stranger, let address = IPAddress(vip), let place = stranger.value.holds(address) {
                    "on \(stranger.host.name): ip addr del \(place.prefix) dev \(place.link)"
                } else if let dead {
                    "on \(dead.host.name): systemctl start keepalived, which removes a leftover address"
                } else {
                    "let VRRP (IP protocol 112) through between \(names(holders, " and ")): nft list ruleset"
                }
            return .fail("the VIP \(vip) is on \(names(holders, " and on ")) at once\(others.remark)", remedy: remedy)
        }
        if let holder = holders.first {
            guard !mayHold(holder.host, in: cluster), holder.value.mover == nil else { return nil }
            return .fail(
                "the VIP \(vip) is on \(holder.host.name), which is not a load balancer\(others.remark)",
                remedy: "see \(holder.host.name)"
            )
        }
        if cluster.hosts(in: .loadBalancer).isEmpty {
            return .ok("no host of the inventory holds the VIP \(vip), and none is a load balancer\(others.remark)")
        }
        if balancers.count < cluster.hosts(in: .loadBalancer).count {
            return .warn("no host that answered holds the VIP \(vip)\(others.remark)")
        }
        let running = balancers.filter(\.value.isMoved)
        if !running.isEmpty {
            return .fail(
                "no host holds the VIP \(vip), although keepalived runs on \(names(running))\(others.remark)",
                remedy: "journalctl -u keepalived -n 50: a check that fails keeps an instance in FAULT"
            )
        }
        if balancers.contains(where: \.value.isConfigured) {
            return .fail(
                "no host holds the VIP \(vip), keepalived runs nowhere\(others.remark)",
                remedy: "systemctl enable --now keepalived"
            )
        }
        return .warn("no host holds the VIP \(vip) yet, keepalived is not set up on any load balancer\(others.remark)")
    }

    /// The result for one load balancer when exactly one host holds the VIP.
    private static func check(
        _ own: HostAddresses.Value,
        on host: Host,
        holder: Host?,
        _ vip: String,
        _ complete: (String) -> String
    ) -> Assessment {
        let isHolder = holder?.name == host.name
        let state = isHolder ? "it holds the VIP \(vip)" : "the VIP \(vip) is on \(holder?.name.text ?? "none")"
        if let mover = own.mover { return .ok(complete("\(state); \(mover.displayName) moves it")) }
        guard own.isConfigured, host.has(.loadBalancer) else {
            guard isHolder, host.has(.loadBalancer) else { return .ok(complete(state)) }
            return .warn(complete("\(state), but not through keepalived: nothing would move it"))
        }
        if isHolder, !own.keepalived.isActive {
            return .fail(
                complete("\(state), but keepalived is \(own.keepalived.displayName): the address was left over"),
                remedy: "systemctl start keepalived"
            )
        }
        if !own.keepalived.isEnabled {
            return .warn(complete("\(state); keepalived would not start at the next boot: systemctl enable keepalived"))
        }
        return .ok(complete(state))
    }
}

import ClusterModel
import RunEngine

/// `preflight.reachability`: a host really gets through to every port of the others that it will need (`DialPlan`).
///
/// "Connection refused" shows that the path is open and nothing listens yet; if the other host reports a listener, a firewall
/// refused. No answer, or "No route to host", also means a firewall. A failure is reported on the host that connects. A host
/// that cannot be asked over SSH gives a warning, and hides nothing about others. VRRP is not TCP, and cannot be tested.
struct CheckReachability: PreflightCheck {
    static let name = "reachability"
    static let title = "Connections between hosts"
    static let summary = "The host can connect to every port that it needs on other hosts"

    func concerns(_ host: Host, in cluster: Cluster) -> Bool { true }

    func facts(on target: StepTarget) -> [FactRequest] {
        guard let host = target.host else { return [] }
        let plan = DialPlan(of: host, in: target.cluster)
        return [FactRequest(DialledPorts(plan), on: host.name)]
            + Self.dialled(plan, in: target.cluster).flatMap {
                [FactRequest(PortListeners(), on: $0.name), FactRequest(HostSecurity(of: $0), on: $0.name)]
            }
            + (plan.dials.contains { $0.host == nil } ? DialPlan.holders(in: target.cluster) : []).map {
                FactRequest(HostAddresses(target.cluster.paths), on: $0.name)
            }
    }

    /// The hosts that a plan dials; all that may hold the VIP where it is dialled.
    private static func dialled(_ plan: DialPlan, in cluster: Cluster) -> [Host] {
        let names = Set(plan.dials.compactMap(\.host))
        let isVIP = plan.dials.contains { $0.host == nil }
        let holders = isVIP ? Set(DialPlan.holders(in: cluster).map(\.name)) : []
        return cluster.hosts(named: names.union(holders))
    }

    func assess(_ facts: any FactReader, on host: Host) async throws -> Assessment {
        let plan = DialPlan(of: host, in: facts.cluster)
        guard !plan.dials.isEmpty else { return .ok("it needs no port of another host") }
        let own = try await facts.read(DialledPorts(plan), on: host.name)
        if let program = own.missing {
            return .fail(
                "there is no \(program), so no connection can be tested",
                remedy: "apt-get install bash coreutils, or dnf install bash coreutils"
            )
        }
        let others = await SharedReading(facts, of: Self.dialled(plan, in: facts.cluster)) { _ in PortListeners() }
        let vip = await Self.holder(of: facts.cluster.vip, facts)
        let listening = Dictionary(uniqueKeysWithValues: others.known.map { ($0.host.name, $0.value.listeners) })
        let unasked = Set(others.silent)
        var findings = Findings()
        for (dial, outcome) in zip(plan.dials, own.outcomes(of: plan)) {
            let name = dial.host ?? vip.holder
            let listeners = name.flatMap { listening[$0] }?.filter { $0.port == dial.port }
            let open = listeners?.first { $0.answers(on: dial.address) }
            switch outcome {
            case .connected: findings.connected += 1
            case .refused:
                if let open {
                    let program = open.programs.first?.name ?? "something"
                    findings.closed(dial, "a firewall refuses, for \(program) listens there")
                } else if let elsewhere = listeners?.first, dial.host != nil {
                    findings.doubtful(dial, "refused: it listens on \(elsewhere.address) only")
                } else {
                    findings.idle += 1
                }
            case .untried: findings.doubtful(dial, "not tried, too many others gave no answer")
            case .silent, .failed:
                if let name = dial.host, unasked.contains(name) {
                    findings.doubtful(dial, "no answer, and the host could not be asked over SSH either")
                } else if dial.host == nil, vip.holder == nil {
                    let text = "no answer, and no host that was asked holds the VIP, see preflight.vip"
                    if vip.isMissing { findings.closed(dial, text) } else { findings.doubtful(dial, text) }
                } else if case .failed(let reason) = outcome {
                    findings.closed(dial, reason)
                } else {
                    findings.closed(dial, "no answer within 3 s")
                }
            }
        }
        if let first = findings.closed.first {
            return .fail(
                "\(host.name) cannot reach \(findings.text(vip: vip.holder))",
                remedy: await Self.remedy(first.dial, holder: vip.holder, from: host, facts)
            )
        }
        guard findings.doubts.isEmpty else {
            return .warn("\(host.name) did not reach \(findings.text(vip: vip.holder))")
        }
        let idle = findings.idle == 0 ? "" : "; \(findings.idle) more are open, but nothing listens there yet"
        return .ok("\(findings.connected) of \(plan.dials.count) connected\(idle)")
    }

    /// The first possible holder that has the VIP; `isMissing` is true if the VIP is configured but on none of them.
    private static func holder(
        of vip: String?,
        _ facts: any FactReader
    ) async -> (holder: HostName?, isMissing: Bool) {
        guard let vip, let address = IPAddress(vip) else { return (nil, false) }
        let paths = facts.cluster.paths
        let asked = await SharedReading(facts, of: DialPlan.holders(in: facts.cluster)) { _ in HostAddresses(paths) }
        let holder = asked.known.first { $0.value.holds(address) != nil }?.host.name
        let isSetUp = asked.silent.isEmpty && asked.known.contains { $0.value.isConfigured }
        return (holder, holder == nil && isSetUp)
    }

    /// The command that lets the host in at the other end, for the firewall that runs there.
    private static func remedy(
        _ dial: DialPlan.Dial,
        holder: HostName?,
        from host: Host,
        _ facts: any FactReader
    ) async -> String {
        guard let name = dial.host ?? holder, let target = facts.cluster.host(named: name) else {
            return "bring the VIP up on a load balancer first"
        }
        let wish = "let \(dial.port)/tcp from \(host.clusterAddress) in"
        guard case .seen(let security) = await facts.look(at: HostSecurity(of: target), on: name),
            let address = IPAddress(host.clusterAddress)
        else { return "on \(name): \(wish)" }
        if let repair = security.firewalldFailure(on: name)?.next { return repair }
        let isKeptOut = security.firewalls.contains {
            !$0.admits(.tcp(dial.port), from: address, through: security.interface)
        }
        if isKeptOut { return FirewallRefusal.advice }
        // The chains that ufw drops with are not for rules by hand.
        guard security.firewalls.isEmpty, let opening = security.opening(dial.port, for: address) else {
            return "on \(name): nft list ruleset, and \(wish); or in a firewall between them"
        }
        return "on \(name): \(opening)"
    }
}

/// What was found at many ports, grouped by port and reason.
private struct Findings {
    struct Group {
        let dial: DialPlan.Dial
        let reason: String
        var names: [String]
    }

    var connected = 0
    var idle = 0
    private(set) var closed: [Group] = []
    private(set) var doubts: [Group] = []

    /// How many hosts are named, before "and 7 more".
    private static let named = 3

    mutating func closed(_ dial: DialPlan.Dial, _ reason: String) { Self.add(dial, reason, to: &closed) }

    mutating func doubtful(_ dial: DialPlan.Dial, _ reason: String) { Self.add(dial, reason, to: &doubts) }

    private static func add(_ dial: DialPlan.Dial, _ reason: String, to groups: inout [Group]) {
        let name = dial.host?.text ?? dial.address
        if let index = groups.firstIndex(where: {
            $0.dial.port == dial.port && $0.dial.purpose == dial.purpose && $0.reason == reason
        }) {
            groups[index].names.append(name)
        } else {
            groups.append(Group(dial: dial, reason: reason, names: [name]))
        }
    }

    func text(vip holder: HostName?) -> String {
        (closed + doubts).map { group in
            let more = group.names.count - Self.named
            var names = group.names.prefix(Self.named).joined(separator: ", ") + (more > 0 ? " and \(more) more" : "")
            if group.dial.host == nil, let holder { names += " (on \(holder))" }
            return "\(group.dial.port)/tcp (\(group.dial.purpose)) of \(names): \(group.reason)"
        }.joined(separator: "; ")
    }
}

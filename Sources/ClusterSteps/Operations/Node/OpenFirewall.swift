import ClusterModel
import RunEngine

/// `firewall.open`: configures firewalld or ufw to allow the traffic of the cluster's own hosts and pods, and to forward pod traffic.
///
/// The step never switches a firewall on or off, and removes no rule.
struct OpenFirewall: RepeatableStep {
    static let kind = "firewall.open"
    static let summary = "Allow the traffic between the cluster's hosts in firewalld or ufw"
    static let stepClass = StepClass.idempotent

    @Parameter("addresses and ranges that may reach the API and the ingress") var clients: [String] = []

    /// kube-proxy rewrites the destination before routing, so these packets never meet the rules for the host's own ports.
    private static let nodePorts =
        "node ports are open to every address that reaches this host, whatever --clients says"

    func facts(on target: StepTarget) -> [FactRequest] {
        target.host.map { [FactRequest(HostSecurity(of: $0), on: $0.name)] } ?? []
    }

    /// Parses strictly, because `10.1.2.3/1` would let half of the internet in.
    private func clientRanges() throws -> [CIDR] {
        try clients.map { entry in
            // Users often write a space after the comma.
            let text = String(entry.trimmingPrefix(while: \.isWhitespace))
            if let address = IPAddress(text) { return CIDR(only: address) }
            guard let range = try? CIDR(text) else {
                throw OperatorMessage.refusal(
                    "'\(text)' among the clients is neither an address nor the start of a range",
                    next: "write it as 10.1.2.3 or 10.1.0.0/16"
                )
            }
            return range
        }
    }

    /// The pod range gets its own firewalld zone, which would also apply to such a host and to anything else in its network.
    private func requireNoHost(in pods: [CIDR], of cluster: Cluster) throws {
        for host in cluster.hosts {
            let addresses = [host.ssh.address, host.clusterAddress].compactMap { IPAddress($0) }
            guard let range = pods.first(where: { addresses.contains(where: $0.contains) }) else { continue }
            throw OperatorMessage.refusal(
                "\(host.name) has an address in the pod range \(range)",
                next: "set cluster.networks.pods in the inventory"
            )
        }
    }

    /// The missing rules of each running firewall.
    private func missing(on host: Host, _ facts: any FactReader) async throws -> [FirewallRules] {
        let clients = try clientRanges()
        let state = try await facts.read(HostSecurity(of: host), on: host.name)
        if let failure = state.firewalldFailure(on: host.name) { throw failure }
        guard !state.firewalls.isEmpty else { return [] }
        let pods = host.isNode ? try await facts.podRanges() : []
        try requireNoHost(in: pods, of: facts.cluster)
        let needs = NeededTraffic(host: host, cluster: facts.cluster).all(pods: pods, clients: clients)
        // A running node already forwards as its operator configured it, and a reload could remove the rules of its pods.
        let isEmptyHost = try await facts.leftovers(on: host.name).files.isEmpty
        return state.firewalls.map {
            FirewallRules($0, interface: state.interface, needs: needs, pods: pods, forwards: isEmptyHost)
        }
    }

    /// Refuses if the new rules would remove one of the operator's rules; returns the reload, if one is needed.
    @discardableResult
    private func requireHarmless(
        _ firewalls: [FirewallRules],
        on host: Host,
        _ facts: any FactReader
    ) async throws -> [PlannedChange] {
        for firewall in firewalls { try firewall.requireNoDenial() }
        guard firewalls.contains(where: \.mayReload) else { return [] }
        let reload = try await facts.read(FirewalldReload(), on: host.name)
        guard let ignored = try reload.requireHarmless(facts.ignored) else { return reload.changes }
        return reload.changes + [PlannedChange(ignored)]
    }

    /// The pod ranges of a running node with a firewall, whose forwarding this step leaves alone.
    private func rangesInUse(on host: Host, _ facts: any FactReader) async throws -> [CIDR] {
        guard host.isNode, try await !facts.leftovers(on: host.name).files.isEmpty else { return [] }
        return try await facts.podRanges()
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let host = try target.requiredHost
        let firewalls = try await missing(on: host, facts)
        let reload = try await requireHarmless(firewalls, on: host, facts)
        let changes = reload + firewalls.filter { !$0.isEmpty }.map(\.change)
        let state = try await facts.read(HostSecurity(of: host), on: host.name)
        let pods = firewalls.isEmpty ? [] : try await rangesInUse(on: host, facts)
        let forwarding = PodForwarding(state, pods: pods).warning(on: host.name)
        guard changes.isEmpty else {
            let warnings = [
                host.isNode ? Self.nodePorts : nil, forwarding.map { "\($0.event); \($0.next)" },
                PodForwarding.hint(aboutUFW: state, pods: pods),
            ]
            return .change(changes + warnings.compactMap(\.self).map { PlannedChange("warning: " + $0) })
        }
        if let forwarding { return .warning(forwarding.event, next: forwarding.next) }
        guard firewalls.isEmpty else { return .noop("the firewall allows the needed traffic") }
        let dropping = state.dropping
        guard !dropping.isEmpty else { return .noop("neither firewalld nor ufw is on") }
        return .warning(
            "custom rules drop traffic by default (\(dropping.listed)), and are left alone",
            next: "rollbook plan preflight --only reachability"
        )
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let host = try context.target.requiredHost
        let firewalls = try await missing(on: host, context.facts)
        // Check again, because a rule may have been added since the step decided.
        try await requireHarmless(firewalls, on: host, context.freshFacts())
        for command in firewalls.flatMap(\.commands) {
            try await context.output(of: command, deadline: .minutes(10))
        }
        let left = try await missing(on: host, context.freshFacts()).flatMap(\.description)
        guard left.isEmpty else {
            throw OperatorMessage(
                .stepFailed,
                "an earlier firewall rule still blocks \(left.prefix(3).joined(separator: "; "))",
                next: "on \(host.name): ufw status numbered, or firewall-cmd --list-all"
            ).continued(by: .resume(when: "after removing that rule"))
        }
        return StepNote()
    }
}

import ClusterModel
import RunEngine

/// `loadBalancer.configure-vip`: makes keepalived hold the VIP, and release it when the proxy beside it stops.
struct ConfigureVRRP: BalancerStep {
    static let kind = "loadBalancer.configure-vip"
    static let summary = "Configure the VIP's instance of keepalived, with automatic rollback"

    @Parameter("a file on the admin machine with the block to use instead of Rollbook's") var template = ""
    @Parameter("true: replace what was written or changed by hand") var overwrite = false
    /// Filled in when the plan is made.
    var templateText: String?

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        try views.embedding(["template"], in: parameters, at: location)
    }

    func program(in state: LoadBalancerState.Value) -> LoadBalancerState.Program { .keepalived }

    func edit(_ files: BalancerFiles, _ facts: any FactReader, on target: StepTarget) async throws -> BalancerEdit {
        let host = try target.requiredHost
        let vip = facts.cluster.vip ?? ""
        let balancers = Balancers.hosts(target)
        var own = VRRPConfiguration(files: files, vip: vip, cluster: facts.cluster.id)
        let old = own.files
        if let doubt = own.doubt, !overwrite {
            return try BalancerEdit(old, otherwise: .warning("keepalived is left unchanged: \(doubt)"))
        }
        var meaning: [String] = []
        if own.instance == nil {
            try await requireNoForeignHolder(of: vip, facts, on: target)
            try await FirewallRefusal(newcomer: host, facts: facts).require(\.advertisements, among: balancers)
            let main = facts.cluster.paths.keepalived
            // RHEL's sample has its own addresses and virtual servers, and rules that block all traffic to a VIP.
            if !old.lines.isEmpty, try await UnboundFacts(facts).read(PackagedSample(main), on: host.name) {
                own.discard(main)
                meaning.append("\(main) is the sample of its package, and is replaced")
            }
        }
        var peers: [(host: Host, configuration: VRRPConfiguration)] = []
        for peer in balancers where peer.name != host.name {
            let theirs = try await self.files(of: peer.name, facts, isReliedOn: false)
            peers.append((peer, VRRPConfiguration(files: theirs, vip: vip, cluster: facts.cluster.id)))
        }
        func review() -> FailoverReview {
            FailoverReview(host, own.instance, peers: peers.map { ($0.host, $0.configuration.instance) })
        }
        if own.instance != nil, old.managed == nil, !overwrite {
            guard templateText == nil else {
                throw OperatorMessage.refusal(
                    "the template would replace a configuration written by hand",
                    next: "--overwrite"
                )
            }
            let ignored = try review().requireNoFault(next: FailoverReview.remedy, facts.ignored)
            return try BalancerEdit(
                old,
                otherwise: (ignored ?? own.instance?.slowness).map { .warning($0, next: FailoverReview.remedy) }
                    ?? .noop("its configuration is correct; left unchanged")
            )
        }
        if !overwrite { try old.requireRecognisedBlock(lacking: "does not have the VIP \(vip)") }
        try own.write(
            templateText,
            main: facts.cluster.paths.keepalived,
            proxy: try await facts.balancer(on: host.name).proxy.rawValue,
            isConfined: try await UnboundFacts(facts).read(HostSecurity(of: host), on: host.name).hasSELinux,
            interface: try await facts.read(HostAddresses(facts.cluster.paths), on: host.name).addresses.first {
                $0.isInNetwork(with: vip)
            }?.link,
            rank: balancers.firstIndex(of: host) ?? 0,
            peer: peers.map(\.configuration).first { $0.instance != nil }
        )
        if !overwrite { try old.requireUnchanged(toward: own.files) }
        let ignored = try review().requireNoFault(
            "in the new configuration ",
            next: "fix it in a template: --keepalived-template FILE",
            facts.ignored
        )
        if let ignored { meaning.append(ignored) }
        return try BalancerEdit(
            own.files,
            saying: meaning,
            otherwise: ignored.map { .warning($0) } ?? .noop("its configuration is up to date")
        )
    }

    /// Refuses a VIP at which an API server answers although no load balancer has it, as with a copied inventory.
    ///
    /// If this check misses it, the host still rolls back a keepalived that takes over a VIP in use.
    private func requireNoForeignHolder(of vip: String, _ facts: any FactReader, on target: StepTarget) async throws {
        guard let address = IPAddress(vip), let url = facts.cluster.vipURL, target.without.isEmpty else { return }
        for balancer in Balancers.hosts(target) {
            let own = try await UnboundFacts(facts).read(HostAddresses(facts.cluster.paths), on: balancer.name)
            if !own.isKnown || own.holds(address) != nil { return }
        }
        guard case .seen(true) = await facts.look(at: VIPFromAfar(url: url), on: target.name) else { return }
        throw OperatorMessage.refusal(
            "an API server answers at the VIP \(vip), and no load balancer of the inventory holds it",
            next: "set a cluster.vip that is free"
        )
    }
}

extension HostAddresses.Address {
    fileprivate func isInNetwork(with text: String) -> Bool {
        guard let address = IPAddress(text), link != "lo" else { return false }
        do throws(CIDR.Problem) { return try CIDR(prefix).contains(address) } catch {
            if case .hostBitsSet(let network) = error { return (try? CIDR("\(network)"))?.contains(address) == true }
            return false
        }
    }
}

import ClusterModel
import RunEngine

/// `loadBalancer.configure-ingress`: makes HAProxy pass the inventory's ingress ports on to the workers.
struct ConfigureIngress: BalancerStep {
    static let kind = "loadBalancer.configure-ingress"
    static let summary = "Configure HAProxy for the ingress ports of the inventory, with automatic rollback"
    static let followsChangeOfProxy = true

    @Parameter("true: replace what was changed by hand") var overwrite = false
    @Parameter("true: change only the lists of servers") var serversOnly = false
    @Parameter("a node that has left the cluster, but is still in the inventory") var leaving = ""

    private static let configure = "rollbook run load-balancers-configure"
    private static let withoutIngress = Decision.noop("the inventory has no ingress")

    func program(in state: LoadBalancerState.Value) -> LoadBalancerState.Program { state.proxy }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard facts.cluster.ingress == nil else { return try await decideOnFiles(facts, on: target) }
        // The only possible work is to remove an earlier block.
        let state = try await facts.balancer(on: target.name)
        let isManaged = state.substitute(for: .haproxy, on: try target.requiredHost) == nil
        guard !serversOnly, isManaged, state[.haproxy]?.isInstalled == true else { return Self.withoutIngress }
        return try await decideOnFiles(facts, on: target)
    }

    func edit(_ files: BalancerFiles, _ facts: any FactReader, on target: StepTarget) async throws -> BalancerEdit {
        guard try await facts.balancer(on: target.name).proxy == .haproxy else {
            let warning = Decision.warning("nginx has no health checks and cannot drain: configure its ingress by hand")
            return try BalancerEdit(files, otherwise: facts.cluster.ingress == nil ? Self.withoutIngress : warning)
        }
        if !serversOnly { try await requireNoOtherListener(facts, on: target.name) }
        return try edit(files, in: facts.cluster)
    }

    func edit(_ files: BalancerFiles, in cluster: Cluster) throws -> BalancerEdit {
        var ingress = IngressConfiguration(files, of: cluster, leaving: leaving)
        let old = ingress.files
        if serversOnly { return try listNodes(in: ingress) }
        if !overwrite { try old.requireRecognisedBlock(lacking: "lists no node of the inventory") }
        try ingress.write()
        if !overwrite { try old.requireUnchanged(toward: ingress.files) }
        let otherwise = cluster.ingress == nil ? Self.withoutIngress : .noop("its ingress is up to date")
        return try BalancerEdit(ingress.files, otherwise: otherwise)
    }

    /// A block that cannot be edited does not stop a node's join or removal; the end of the run reports what is left to do.
    private func listNodes(in old: IngressConfiguration) throws -> BalancerEdit {
        func leave(_ why: String) throws -> BalancerEdit {
            try BalancerEdit(old.files, otherwise: .warning(why, next: Self.configure))
        }
        guard old.files.managed != nil else { return try leave("HAProxy has no block for the inventory's ingress") }
        guard !old.files.isChangedByHand else { return try leave("its ingress was changed by hand; the servers stay") }
        guard old.files.hasRecognisedBlock else { return try leave("its ingress may be another cluster's, and stays") }
        var ingress = old
        ingress.listNodes()
        return try BalancerEdit(ingress.files, otherwise: .noop("its ingress lists the inventory's nodes"))
    }

    private func requireNoOtherListener(_ facts: any FactReader, on host: HostName) async throws {
        guard let ports = facts.cluster.ingress?.map(\.port) else { return }
        for listener in try await facts.read(PortListeners(), on: host).listeners where ports.contains(listener.port) {
            guard facts.cluster.vip.map(listener.answers) ?? true,
                let program = listener.programs.first(where: { !$0.isOne(of: ["haproxy"]) })
            else { continue }
            throw OperatorMessage.refusal(
                "\(program.name) (pid \(program.pid)) listens on the ingress port \(listener.port)",
                next: "stop it, or make it listen on the host's own address only"
            )
        }
    }

    func prove(_ context: StepContext) async throws {
        guard !serversOnly, let ports = context.cluster.ingress?.map(\.port) else { return }
        try await context.wait(
            within: .seconds(10),
            failure: "the ingress is not open",
            next: "journalctl -u haproxy on \(context.target.name)"
        ) {
            let found = try await context.freshFacts().read(PortListeners(), on: context.target.name)
            let own = found.listeners.filter { $0.programs.contains { $0.isOne(of: ["haproxy"]) } }.map(\.port)
            return found.problem ?? ports.first { !own.contains($0) }.map { "HAProxy does not listen on port \($0)" }
        }
    }
}

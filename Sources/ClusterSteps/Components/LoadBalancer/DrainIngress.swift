import ClusterModel
import RunEngine

/// `loadBalancer.drain-ingress`: no new connections go to a node, in any backend that lists it besides that of the API.
///
/// Open connections get some time and are never cut: the pods that serve them close them when they are evicted. The last server in
/// service of a backend stays, because its clients would have nowhere else to go.
struct DrainIngress: Step {
    static let kind = "loadBalancer.drain-ingress"
    static let summary = "Send a node's ingress traffic elsewhere, on every load balancer that lists it"
    static let stepClass = StepClass.idempotent
    static let reversal = Reversal.undoable
    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, isDisruptive: true, purpose: .preparation) }

    @Parameter("how long open connections may take to end") var settle = Duration.seconds(30)

    struct Output: Codable, Sendable {
        struct Server: Codable, Sendable {
            let balancer: HostName
            let path: String
            /// The number of healthy servers in the backend before the node changed.
            let soundServers: Int
        }

        /// The servers that the step drained, and those that had to stay in service.
        let servers: [Server]
        let note: String?
    }

    func facts(on target: StepTarget) -> [FactRequest] { Balancers.facts(on: target) }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let found = try await IngressServers(facts, for: target)
        let doubt = "whether it gets ingress traffic cannot be determined: \(found.unseen.joined(separator: "; "))"
        let listed = found.entries.filter { !$0.isHeldByOperator }
        guard !listed.isEmpty else {
            return found.unseen.isEmpty ? .noop("no load balancer sends it ingress traffic") : .warning(doubt)
        }
        let leaving = listed.filter(\.hasSubstitute)
        let drain = PlannedChange(
            leaving.isEmpty
                ? "drain this node where another server is in service by then"
                : "take this node out of \(Self.backends(leaving)), and give its connections \(settle.brief)",
            commands: leaving.map { "\($0.balancer.name): set server \($0.server.path) state drain" }
        )
        let warnings = [Self.warning(onStaying: listed), found.unseen.isEmpty ? nil : doubt]
        return .change([drain] + warnings.compactMap { $0.map { PlannedChange($0) } })
    }

    func perform(_ context: StepContext) async throws -> Output {
        try await BalancerRelease.unlessItSucceeds(.ingress, context) {
            try await hold(context)
            // Connections that outlast the time stay open.
            try await context.linger(upTo: settle) {
                let now = try await IngressServers.now(context)
                let busy = now.entries.first { $0.server.isAway && $0.server.sessions > 0 }
                return busy.map { "\($0.name) has \($0.server.sessions) open connections" }
            }
            return output(try await IngressServers.now(context), context)
        }
    }

    private func hold(_ context: StepContext) async throws {
        let configuration = context.cluster.paths.haproxy
        let before = try await IngressServers.now(context)
        let leaving = before.entries.filter { !$0.isHeldByOperator && $0.hasSubstitute }
        for entry in leaving {
            let hold = HAProxySocket.hold(entry.server, as: .drain, run: context.run.text, configuration)
            try await context.tell(hold, on: entry.balancer)
        }
        for entry in try await IngressServers.now(context).entries
        where leaving.contains(where: { $0.name == entry.name }) {
            guard entry.server.isAway else {
                throw OperatorMessage(
                    .stepFailed,
                    at: entry.balancer.name.text,
                    "HAProxy was asked to drain \(entry.server.path), but shows it as \(entry.server.displayName)"
                )
            }
            // Another node of the batch, its only substitute, has left in the same moment.
            if !entry.hasSubstitute {
                try await context.tell(HAProxySocket.release(entry.server, configuration), on: entry.balancer)
            }
        }
    }

    private func output(_ now: IngressServers, _ context: StepContext) -> Output {
        let listed = now.entries.filter { !$0.isHeldByOperator }
        return Output(
            servers: listed.map {
                Output.Server(balancer: $0.balancer.name, path: $0.server.path, soundServers: $0.soundServersAtRest)
            },
            note: Self.warning(onStaying: listed.filter { !$0.server.isAway }).map { "\(context.target.name): \($0)" }
        )
    }

    private static func warning(onStaying entries: [IngressServers.Entry]) -> String? {
        let staying = entries.filter { !$0.hasSubstitute }
        return staying.isEmpty ? nil : "this node stays in \(backends(staying)), where no other server is in service"
    }

    private static func backends(_ entries: [IngressServers.Entry]) -> String {
        Set(entries.map(\.server.backend)).sorted().listed
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        let now = try await IngressServers.now(context)
        if let left = now.entries.first(where: { !$0.server.isAway && $0.hasSubstitute }) {
            return .notDone(detail: "\(left.name) is in service")
        }
        guard now.unseen.isEmpty else { return .notDone(detail: now.unseen.joined(separator: "; ")) }
        return .done(output: output(now, context), detail: "this node gets no new connections")
    }

    func undo(_ output: Output, _ context: StepContext) async throws {
        let balancers = Set(output.servers.map(\.balancer))
        _ = try await BalancerRelease.release(.ingress, heldBy: context.run.text, on: balancers, context)
    }
}

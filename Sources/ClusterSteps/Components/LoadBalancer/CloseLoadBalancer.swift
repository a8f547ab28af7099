import ClusterModel
import RunEngine

/// `loadBalancer.close`: blocks all clients of the API servers, before all API servers are stopped.
///
/// The servers go into maintenance, so that a starting API server gets no clients just by passing its check. `loadBalancer.enable-backend`
/// opens one that is verified, and `loadBalancer.open` all of them. A load balancer that cannot be closed gives a warning and does not
/// block a restore: the API servers behind it are stopped anyway.
struct CloseLoadBalancer: Step {
    static let kind = "loadBalancer.close"
    static let summary = "Block all clients of the API servers"
    static let stepClass = StepClass.idempotent
    static let reversal = Reversal.undoable

    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, isDisruptive: true, isOutage: true) }

    struct Output: Codable, Sendable {
        let servers: [BalancerRecord]
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        [FactRequest(HAProxyServers(target.cluster.paths), on: target.name)]
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let state = try await facts.read(HAProxyServers(facts.cluster.paths), on: target.name)
        if let problem = state.problem { return .warning("\(problem); clients come through as API servers start") }
        let servers = state.apiServers(of: facts.cluster)
        guard !servers.isEmpty else { return .warning("no server of its HAProxy is an API server of the inventory") }
        let open = servers.filter { !$0.isAway || $0.heldBy != nil }
        guard !open.isEmpty else { return .noop("all API servers are out of service there already") }
        return .change([
            PlannedChange(
                "put \(open.map(\.name).joined(separator: ", ")) into maintenance and end their sessions",
                commands: open.map { "set server \($0.path) state maint" }
                    + open.map { "shutdown sessions server \($0.path)" }
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> Output {
        let balancer = try context.balancer
        let configuration = context.target.cluster.paths.haproxy
        var records: [BalancerRecord] = []
        for server in try await context.apiServers() {
            let isOurs = !server.isAway || server.heldBy != nil
            if isOurs {
                let hold = HAProxySocket.hold(server, as: .maint, run: context.run.text, configuration)
                try await context.tell(hold, on: balancer)
                try await context.tell(HAProxySocket.cutSessions(server, configuration), on: balancer)
            }
            let before = server.heldBy == nil ? server.admin : 0
            records.append(
                BalancerRecord(balancer: balancer.name, server: server.path, before: before, isOurs: isOurs)
            )
        }
        if let open = try await context.apiServers().first(where: { !$0.isAway }) {
            throw OperatorMessage(
                .stepFailed,
                "HAProxy was asked to close \(open.path), but shows it as \(open.displayName)"
            )
        }
        return Output(servers: records)
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        let balancer = try context.balancer
        let servers = try await context.apiServers()
        guard servers.allSatisfy({ $0.isAway && ($0.heldBy == nil || $0.sessions == 0) }) else {
            return .notDone(detail: "some API servers are in service there")
        }
        let records = servers.map { server in
            let isOurs = server.heldBy == context.run.text
            return BalancerRecord(
                balancer: balancer.name,
                server: server.path,
                before: isOurs ? 0 : server.admin,
                isOurs: isOurs
            )
        }
        return .done(
            output: Output(servers: records),
            detail: "no API server is in service there"
        )
    }

    func undo(_ output: Output, _ context: StepContext) async throws {
        _ = try await context.open(only: context.run.text)
    }
}

extension HAProxyServers.Value {
    /// The servers that are any API server of the cluster, or only those of the `masters`.
    func apiServers(of cluster: Cluster, on masters: [Host]? = nil) -> [HAProxyServers.Server] {
        var seen: Set<String> = []
        return (masters ?? cluster.hosts(in: .master)).flatMap { servers(of: $0, cluster) }
            .filter { seen.insert($0.path).inserted }
    }
}

extension StepContext {
    /// The load balancer that the step is on.
    var balancer: Host {
        get throws {
            guard let host = target.host else { throw StepFault("this step runs only on load balancers") }
            return host
        }
    }

    /// The API servers behind the step's load balancer, as they are now; of all masters, or only of those given.
    func apiServers(on masters: [Host]? = nil) async throws -> [HAProxyServers.Server] {
        let state = try await freshFacts().read(HAProxyServers(target.cluster.paths), on: target.name)
        if let problem = state.problem { throw OperatorMessage(.stepFailed, problem, next: state.remedy) }
        return state.apiServers(of: target.cluster, on: masters)
    }

    /// Re-enables the servers that this run (or any run) took out of service, and returns their paths.
    func open(only run: String?, on masters: [Host]? = nil) async throws -> [String] {
        var done: [String] = []
        for server in try await apiServers(on: masters) where run == nil ? server.heldBy != nil : server.heldBy == run {
            try await tell(HAProxySocket.release(server, target.cluster.paths.haproxy), on: try balancer)
            done.append(server.path)
        }
        if let stuck = try await apiServers().first(where: { $0.isAway && done.contains($0.path) }) {
            throw OperatorMessage(
                .stepFailed,
                "HAProxy was asked to enable \(stuck.path), but shows it as \(stuck.displayName)"
            )
        }
        return done
    }
}

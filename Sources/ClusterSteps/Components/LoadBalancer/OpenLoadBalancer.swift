import ClusterModel
import RunEngine

/// `loadBalancer.open`: lets clients through to the API servers that `loadBalancer.close` took out of service.
///
/// Masters that were left out stay closed: what starts on them again is not this cluster. Their replacement opens them.
struct OpenLoadBalancer: Step {
    static let kind = "loadBalancer.open"
    static let summary = "Let clients through to the API servers again"
    static let stepClass = StepClass.idempotent

    @Parameter("how long their checks may take") var timeout = Duration.minutes(3)

    struct Output: Codable, Sendable {
        let opened: [String]
        /// The servers that an operator took out of service.
        let left: [String]
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        [FactRequest(HAProxyServers(target.cluster.paths), on: target.name)]
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let state = try await facts.read(HAProxyServers(facts.cluster.paths), on: target.name)
        if let problem = state.problem { return .warning(problem) }
        let servers = state.apiServers(of: facts.cluster, on: target.present(facts.cluster.hosts(in: .master)))
            .filter { !$0.isAway || $0.heldBy != nil }
        guard !servers.isEmpty else { return .noop("no API server is in service, and no run took one out") }
        return .change([
            PlannedChange(
                "enable the servers that a run took out of service, and wait until one API server's check passes",
                commands: servers.map { "set server \($0.path) state ready" }
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> Output {
        let masters = context.target.present(context.target.cluster.hosts(in: .master))
        let opened = try await context.open(only: nil, on: masters)
        return try await context.wait(within: timeout, every: .seconds(2), failure: "no API server is in service") {
            let servers = try await context.apiServers()
            let open = servers.filter { !$0.isAway }
            if open.isEmpty || open.contains(where: \.isServing) {
                return .done(Output(opened: opened, left: servers.filter(\.isAway).map(\.path)))
            }
            return .notYet(open.map { "\($0.name) is \($0.displayName)" }.listed, next: Diagnosis.loadBalancers)
        }
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        let servers = try await context.apiServers(
            on: context.target.present(context.target.cluster.hosts(in: .master))
        )
        guard servers.allSatisfy({ $0.heldBy == nil }), servers.contains(where: \.isServing) else {
            return .notDone(detail: "some API servers are not back")
        }
        let output = Output(opened: [], left: servers.filter(\.isAway).map(\.path))
        return .done(output: output, detail: "clients are let through")
    }
}

import ClusterModel
import RunEngine

/// Where the load balancers list a node for something other than the API, as for an ingress controller or a NodePort.
struct IngressServers {
    struct Entry {
        let balancer: Host
        let server: HAProxyServers.Server
        /// All servers of its backend, itself included.
        let backend: [HAProxyServers.Server]
        /// Whether a server on another host can take its clients.
        let hasSubstitute: Bool

        var name: String { "\(balancer.name): \(server.path)" }
        var isHeldByOperator: Bool { server.isAway && server.heldBy == nil }
        /// How many servers of its backend serve, or are out of service on purpose.
        var soundServers: Int { backend.count { $0.isServing || $0.isAway } }
        /// The same count once the run's servers are back; a server that fails its check while drained was already broken.
        var soundServersAtRest: Int {
            backend.count { $0.heldBy == nil ? $0.isServing || $0.isAway : $0.operation != 0 }
        }
    }

    private(set) var entries: [Entry] = []
    /// Why load balancers could not be asked; they may list the node too.
    private(set) var unseen: [String] = []

    init(_ facts: any FactReader, for target: StepTarget) async throws {
        let node = try target.requiredHost
        for balancer in Balancers.hosts(target) {
            switch await facts.look(at: HAProxyServers(target.cluster.paths), on: balancer.name) {
            case .couldNotLook(let why): unseen.append("\(balancer.name): \(why.event)")
            case .seen(let state):
                if let problem = state.problem { unseen.append("\(balancer.name): \(problem)") }
                let own = state.servers(.ingress, of: node, target.cluster)
                for server in own {
                    let backend = state.servers.filter { $0.backend == server.backend }
                    let hasSubstitute = backend.contains { $0.isServing && !own.contains($0) }
                    entries.append(
                        Entry(balancer: balancer, server: server, backend: backend, hasSubstitute: hasSubstitute)
                    )
                }
            }
        }
    }

    static func now(_ context: StepContext) async throws -> Self {
        try await Self(context.freshFacts(readingAhead: Balancers.facts(on: context.target)), for: context.target)
    }
}

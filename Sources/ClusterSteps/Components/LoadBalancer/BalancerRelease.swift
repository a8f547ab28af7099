import ClusterModel
import RunEngine

/// Returns drained servers to service.
enum BalancerRelease {
    /// Runs `drain`, and puts the host back if that fails.
    ///
    /// A failed step is not undone when its run is abandoned, so the host would otherwise stay without clients.
    static func unlessItSucceeds<Output>(
        _ traffic: HAProxyServers.Traffic,
        _ context: StepContext,
        _ drain: () async throws -> Output
    ) async throws -> Output {
        do { return try await drain() } catch let problem as OperatorMessage where problem.code != .outcomeUnknown {
            let isBack = (try? await release(traffic, heldBy: context.run.text, context)) != nil
            throw OperatorMessage(
                problem.code,
                at: problem.place,
                problem.event,
                state: isBack
                    ? "The host is back in service as before" : "The host may still be drained on some load balancers",
                next: problem.next
            )
        }
    }

    /// Re-enables a host's servers that this run (or any run) drained, and returns them as `BALANCER: BACKEND/SERVER`.
    ///
    /// A failure on one load balancer does not stop the others. Only failures on those in `needed` count; nil means all.
    ///
    /// - Throws: the first failure, after all other load balancers were tried; also when a server is still out of service.
    static func release(
        _ traffic: HAProxyServers.Traffic,
        heldBy run: String?,
        on needed: Set<HostName>? = nil,
        _ context: StepContext
    ) async throws -> [String] {
        var done: [String] = []
        var failure: (any Error)?
        for balancer in Balancers.hosts(context.target) {
            do {
                done += try await release(traffic, heldBy: run, on: balancer, context).map { "\(balancer.name): \($0)" }
            } catch  where needed?.contains(balancer.name) ?? true {
                failure = failure ?? error
            } catch {
                context.progress("\(balancer.name) has no control socket, and was left as it is")
            }
        }
        if let failure { throw failure }
        return done
    }

    private static func release(
        _ traffic: HAProxyServers.Traffic,
        heldBy run: String?,
        on balancer: Host,
        _ context: StepContext
    ) async throws -> [String] {
        let cluster = context.target.cluster
        func own() async throws -> [HAProxyServers.Server] {
            let state = try await context.freshFacts().read(HAProxyServers(cluster.paths), on: balancer.name)
            if state.isBeyondReach { return [] }
            if let problem = state.problem {
                throw OperatorMessage(.stepFailed, at: balancer.name.text, problem, next: state.remedy)
            }
            return state.servers(traffic, of: try context.target.requiredHost, cluster)
        }
        var done: [String] = []
        for server in try await own() where run == nil ? server.heldBy != nil : server.heldBy == run {
            try await context.tell(HAProxySocket.release(server, cluster.paths.haproxy), on: balancer)
            done.append(server.path)
        }
        guard !done.isEmpty else { return [] }
        if let stuck = try await own().first(where: { $0.isAway && done.contains($0.path) }) {
            throw OperatorMessage(
                .stepFailed,
                at: balancer.name.text,
                "HAProxy was asked to enable \(stuck.path), but shows it as \(stuck.displayName)"
            )
        }
        return done
    }
}

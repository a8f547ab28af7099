import ClusterModel
import RunEngine

/// Putting back what was taken out of service.
enum BalancerRelease {
    /// Runs `drain`, and puts the host back if that fails.
    ///
    /// A step that failed is not undone when its run is abandoned, so a host without clients would be left.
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
                    ? "It is in service again where it was" : "It may still be in drain on some load balancer",
                next: problem.next
            )
        }
    }

    /// Puts a host's servers back that bear a run's note, or any run's, and returns where, as `BALANCER: BACKEND/SERVER`.
    ///
    /// A load balancer that fails does not keep the others from it. Only the failure of those `needed` counts; nil is for all.
    ///
    /// - Throws: the first failure, when all others have been told; also when a server is still out of service.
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
                "HAProxy was asked to enable \(stuck.path), but has it as \(stuck.displayName)"
            )
        }
        return done
    }
}

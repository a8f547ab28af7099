import ClusterModel
import RunEngine

/// `loadBalancer.enable-ingress`: a node gets ingress traffic again, where a run took it out.
///
/// The step waits until each of the node's backends has as many healthy servers as before. The ingress pod may have moved to an
/// unlisted node, so a lasting shortage is only reported, unless the next node to leave could be a backend's last server.
struct EnableIngress: RepeatableStep {
    static let kind = "loadBalancer.enable-ingress"
    static let summary = "Let a node have ingress traffic again, and wait until its backends are as healthy as before"
    static let stepClass = StepClass.idempotent
    var traits: StepTraits { StepTraits(Self.stepClass, purpose: .restoration) }

    @Parameter("how long to wait for the health checks") var timeout = Duration.minutes(2)
    @Parameter("false: do not wait, as for a node that was removed") var wait = true

    func facts(on target: StepTarget) -> [FactRequest] { Balancers.facts(on: target) }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let found = try await IngressServers(facts, for: target)
        let held = found.entries.filter { $0.server.heldBy != nil }
        guard held.isEmpty else {
            let commands = held.map { "\($0.balancer.name): set server \($0.server.path) state ready" }
            return .change([PlannedChange("send this node ingress traffic again", commands: commands)])
        }
        // A load balancer that does not answer now may be one on which this run took it out.
        let mayBeListed = found.entries.contains { !$0.isHeldByOperator } || !found.unseen.isEmpty
        return mayBeListed ? .unknown(until: DrainIngress.kind) : .noop("no load balancer sends it ingress traffic")
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let drained = try context.results(of: DrainIngress.kind).last { $0.host == context.target.name }
        let before = try drained.flatMap { $0.output == .null ? nil : try $0.output.decode(DrainIngress.Output.self) }
        let servers = before?.servers ?? []
        let held = try await IngressServers.now(context).entries.filter { $0.server.heldBy != nil }
        let balancers = Set(servers.map(\.balancer) + held.map(\.balancer.name))
        guard !balancers.isEmpty else { return StepNote() }
        _ = try await BalancerRelease.release(.ingress, heldBy: nil, on: balancers, context)
        guard wait else { return StepNote() }
        let next = "fix the ingress pod, or put that server into maintenance in HAProxy for now"
        var shortages: [Shortage] = []
        let _: Awaited<Void> = try await context.watch(within: timeout) {
            shortages = Self.shortages(of: servers, in: try await IngressServers.now(context))
            return shortages.first.map { .notYet($0.text, next: next) } ?? .done(())
        }
        guard let grave = shortages.first(where: \.isGrave) else { return StepNote(shortages.first?.text) }
        throw OperatorMessage(.deadline, "after \(timeout.brief): \(grave.text)", next: next).continued(by: .resume())
    }

    private struct Shortage {
        let text: String
        /// Whether at most one server is left, or that is not known.
        let isGrave: Bool
    }

    private static func shortages(of servers: [DrainIngress.Output.Server], in now: IngressServers) -> [Shortage] {
        servers.compactMap { before in
            let entry = now.entries.first { $0.balancer.name == before.balancer && $0.server.path == before.path }
            guard let entry else {
                return now.unseen.isEmpty ? nil : Shortage(text: now.unseen.joined(separator: "; "), isGrave: true)
            }
            guard entry.soundServers < before.soundServers else { return nil }
            let down = entry.backend.filter { !$0.isServing && !$0.isAway }.map { "\($0.name) is \($0.displayName)" }
            return Shortage(
                text:
                    "\(entry.server.backend) on \(before.balancer) has fewer healthy servers than before: \(down.listed)",
                isGrave: entry.backend.count { $0.isServing || $0.heldBy != nil } < 2
            )
        }
    }
}

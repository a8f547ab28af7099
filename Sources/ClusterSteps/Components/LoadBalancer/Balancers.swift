import ClusterModel
import RunEngine

/// All load balancers through which clients may come to a master's API server, as read at one moment.
///
/// Each load balancer keeps its own server states, so every change to a server is made on all of them.
struct Balancers: Sendable {
    struct Member: Sendable {
        let host: Host
        let state: HAProxyServers.Value
        /// The servers that point to the master.
        let own: [HAProxyServers.Server]

        /// The other servers of the same backends that get connections and answer them.
        var others: [HAProxyServers.Server] {
            let backends = Set(own.map(\.backend))
            return state.servers.filter { server in
                backends.contains(server.backend) && server.isServing && !own.contains { $0.path == server.path }
            }
        }

        /// The other servers of the same backends that do not serve.
        var missing: [HAProxyServers.Server] {
            state.servers.filter { server in
                !server.isServing && own.contains { $0.backend == server.backend && $0.path != server.path }
            }
        }
    }

    let members: [Member]
    /// Why other load balancers were skipped; they may keep sending clients to the master.
    let passed: [String]

    /// The load balancers that count: those that the run has not left out.
    static func hosts(_ target: StepTarget) -> [Host] {
        target.cluster.hosts(in: .loadBalancer).filter { !target.without.contains($0.name) }
    }

    static func facts(on target: StepTarget) -> [FactRequest] {
        hosts(target).map { FactRequest(HAProxyServers(target.cluster.paths), on: $0.name) }
    }

    /// Reads all load balancers, and skips those that cannot be drained.
    ///
    /// Without `areNeeded`, it also skips any other that answers but reports a problem, so that a repair
    /// of etcd does not have to wait for a load balancer.
    ///
    /// - Throws: `OperatorMessage` naming the load balancer that cannot be asked: its clients would still be sent to the master.
    init(_ facts: any FactReader, for target: StepTarget, areNeeded: Bool = true) async throws {
        var members: [Member] = []
        var passed: [String] = []
        guard let master = target.host else { throw StepFault("a step about a master's servers is on the master") }
        for host in Self.hosts(target) {
            let state = try await Self.state(of: host, master, facts)
            switch Self.member(host, state, master, facts.cluster) {
            case .success(let member): members.append(member)
            case .failure(let problem) where areNeeded && !state.isBeyondReach && state.isContained != true:
                throw problem
            case .failure(let problem): passed.append("\(host.name): \(problem.event)")
            }
        }
        self.members = members
        self.passed = passed
    }

    /// The warning if no load balancer can be drained; nil if at least one can.
    var remark: Decision? { members.isEmpty ? .warning(cutOff) : nil }

    /// What it means for clients that some load balancers were skipped.
    var cutOff: String { "clients of its API server are dropped without warning: \(passed.joined(separator: "; "))" }

    private static func leaving(_ host: Host) -> String {
        "leave it out, if no client comes through it: --without \(host.name)"
    }

    private static func state(
        of host: Host,
        _ master: Host,
        _ facts: any FactReader
    ) async throws(OperatorMessage) -> HAProxyServers.Value {
        do { return try await facts.read(HAProxyServers(facts.cluster.paths), on: host.name) } catch {
            throw OperatorMessage(
                error.message.code,
                at: host.name.text,
                "\(error.message.event); its HAProxy would still send clients to \(master.name)",
                next: "bring \(host.name) back, or \(leaving(host))"
            )
        }
    }

    private static func member(
        _ host: Host,
        _ state: HAProxyServers.Value,
        _ master: Host,
        _ cluster: Cluster
    ) -> Result<Member, OperatorMessage> {
        if let problem = state.problem {
            return .failure(
                OperatorMessage(
                    .refused,
                    at: host.name.text,
                    "\(problem); it would still send clients to \(master.name)",
                    next: state.remedy ?? leaving(host)
                )
            )
        }
        let own = state.servers(of: master, cluster)
        guard !own.isEmpty else {
            return .failure(
                OperatorMessage(
                    .refused,
                    at: host.name.text,
                    "no server of its HAProxy is \(master.clusterAddress):\(cluster.apiPort), \(master.name)'s API server",
                    next: "see rollbook plan preflight; or \(leaving(host))"
                )
            )
        }
        return .success(Member(host: host, state: state, own: own))
    }

    /// Why the master must not be drained; nil if enough other API servers serve on each load balancer.
    func obstacle(toLeaving needed: Int) -> OperatorMessage? {
        for member in members where member.others.count < needed {
            let list = member.missing.map { server in
                "\(server.name) is \(server.displayName)" + (server.heldBy.map { ", left by run \($0)" } ?? "")
            }
            return OperatorMessage(
                .refused,
                at: member.host.name.text,
                "\(member.others.count) other API server\(member.others.count == 1 ? "" : "s") would be left in service, \(needed) "
                    + "\(needed == 1 ? "is" : "are") needed\(list.isEmpty ? "" : ": \(list.joined(separator: "; "))")",
                next: isShortOnlyOfWhatRunsLeft(needed)
                    ? "use takeOut: [api] in the runbook, which first re-enables servers that a run left drained"
                    : "bring them back first; or require fewer with others: N in the runbook"
            )
        }
        return nil
    }

    /// Whether too few others serve now, and enough would if those between UP and DOWN passed their next checks.
    func isShortOnlyForNow(_ needed: Int) -> Bool {
        obstacle(toLeaving: needed) != nil
            && members.allSatisfy { $0.others.count + $0.missing.count(where: \.isBetweenStates) >= needed }
    }

    /// Whether enough others would serve on every load balancer if the servers that runs left drained were enabled again.
    func isShortOnlyOfWhatRunsLeft(_ needed: Int) -> Bool {
        members.allSatisfy { $0.others.count + $0.missing.count { $0.isAway && $0.heldBy != nil } >= needed }
    }
}

/// What a run did to one server on one load balancer.
struct BalancerRecord: Codable, Sendable, Hashable {
    let balancer: HostName
    /// As `BACKEND/SERVER`.
    let server: String
    /// HAProxy's admin state bits before the run; 0 if the server was in service.
    let before: Int
    /// Whether the run took the server out of service; if an operator did, the server stays out.
    let isOurs: Bool
}

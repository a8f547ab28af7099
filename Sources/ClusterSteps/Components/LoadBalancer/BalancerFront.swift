import ClusterModel
import RunEngine

/// The load balancers of the inventory: HAProxy is drained through its control socket, and nginx only gets a warning.
///
/// A drained server gets no new connections, and its checks continue. Open connections stay (watches for hours), and would hang
/// when the API server stops. So the drain gives short requests some seconds, then ends the sessions, and clients reconnect elsewhere.
/// A connection that is kept can lose one request then; without that, its client can hang for 5 s. A server that an operator took out of
/// service stays out. The drain records its own changes on the load balancer, because HAProxy does not.
/// Source: HAProxy's management guide, `set server` and `shutdown sessions server`.
struct BalancerFront: APIFront {
    func decideLeaving(_ terms: DrainTerms, _ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard !Balancers.hosts(target).isEmpty else { return .noop("every load balancer was left out") }
        let found = try await Balancers(facts, for: target, areNeeded: terms.isRequired)
        if let remark = found.remark { return await terms.checking(remark, facts, on: target) }
        let todo = found.members.filter { $0.own.contains { !$0.isAway || $0.heldBy != nil } }
        let left = found.members.flatMap(\.own).contains { $0.isAway && $0.heldBy == nil }
        guard !todo.isEmpty else {
            return .noop("already in drain or maintenance on \(Self.list(found.members)); left unchanged")
        }
        let needed = terms.needed
        if let obstacle = found.obstacle(toLeaving: needed) {
            guard found.isShortOnlyOfWhatRunsLeft(needed) else { return .blocked(obstacle) }
            return .blockedUntil(kind: EnableBackend.kind, obstacle)
        }
        let older = todo.filter { $0.state.olderWorkers > 0 }.map(\.host.name.text)
        let own = todo.flatMap { member in member.own.map { (balancer: member.host.name, path: $0.path) } }
        let drain = PlannedChange(
            "drain \(target.name) on \(Self.list(todo)) (\(todo.map(\.others.count).min() ?? 0) others in service), "
                + "end its sessions after \(terms.settle.brief)",
            commands: own.map { "\($0.balancer): set server \($0.path) state drain" }
                + own.map { "\($0.balancer): shutdown sessions server \($0.path)" }
        )
        var warnings: [String] = []
        if left { warnings.append("servers that are already out of service stay out") }
        if !older.isEmpty { warnings.append("connections from before a reload of \(older.listed) cannot be ended") }
        if !found.passed.isEmpty { warnings.append(found.cutOff) }
        return .change([drain] + warnings.map { PlannedChange($0) })
    }

    private static func list(_ members: [Balancers.Member]) -> String {
        members.map(\.host.name.text).joined(separator: ", ")
    }

    func leave(_ terms: DrainTerms, _ context: StepContext) async throws -> DrainRecord {
        try await BalancerRelease.unlessItSucceeds(.api, context) { try await drain(terms, context) }
    }

    private func drain(_ terms: DrainTerms, _ context: StepContext) async throws -> DrainRecord {
        let configuration = context.cluster.paths.haproxy
        let master = try context.target.requiredHost
        var before = try await look(terms, context)
        let needed = terms.needed
        try await waitForNextChecks(after: &before, terms, context)
        // A load balancer may be in the middle of a reload.
        for _ in 1...2 where !before.passed.isEmpty || before.obstacle(toLeaving: needed) != nil {
            try await context.time.sleep(for: .seconds(3))
            before = try await look(terms, context)
        }
        if let obstacle = before.obstacle(toLeaving: needed) { throw obstacle }
        let served = try await context.served(besides: master)
        var records: [BalancerRecord] = []
        for member in before.members {
            for server in member.own {
                // A server that is out of service and has a note was drained by an earlier attempt of this step, or by an abandoned run.
                let isOurs = !server.isAway || server.heldBy != nil
                if isOurs {
                    let hold = HAProxySocket.hold(server, as: .drain, run: context.run.text, configuration)
                    try await context.tell(hold, on: member.host)
                }
                records.append(
                    BalancerRecord(
                        balancer: member.host.name,
                        server: server.path,
                        before: server.heldBy == nil ? server.admin : 0,
                        isOurs: isOurs
                    )
                )
            }
        }
        // Another admin machine may have drained another master at the same moment; then neither run continues.
        var drained = try await lookWhetherAway(terms, context)
        try await waitForNextChecks(after: &drained, terms, context)
        if let obstacle = drained.obstacle(toLeaving: needed) { throw obstacle }
        // An API server that is already dead has no sessions to wait for.
        if drained.members.contains(where: { $0.own.contains { $0.sessions > 0 } }) {
            context.progress("in drain; sessions end in \(terms.settle.brief)")
            try await context.time.sleep(for: terms.settle)
        }
        let settled = try await lookWhetherAway(terms, context)
        for member in settled.members {
            for server in member.own where server.sessions > 0 && Self.isOurs(server, member, records) {
                try await context.tell(HAProxySocket.cutSessions(server, configuration), on: member.host)
            }
        }
        _ = try await lookWhetherAway(terms, context)
        let cut = settled.members.flatMap { member in member.own.filter { Self.isOurs($0, member, records) } }
        return DrainRecord(servers: records, sessionsCut: cut.reduce(0) { $0 + $1.sessions }, served: served)
    }

    /// Reads the load balancers again while the master may not leave only because a busy API server has failed a single check.
    private func waitForNextChecks(
        after found: inout Balancers,
        _ terms: DrainTerms,
        _ context: StepContext
    ) async throws {
        let needed = terms.needed
        guard found.isShortOnlyForNow(needed) else { return }
        try await context.linger(upTo: .minutes(1)) {
            let now = try await look(terms, context)
            return now.isShortOnlyForNow(needed) ? now.obstacle(toLeaving: needed)?.event : nil
        }
        found = try await look(terms, context)
    }

    private static func isOurs(
        _ server: HAProxyServers.Server,
        _ member: Balancers.Member,
        _ records: [BalancerRecord]
    ) -> Bool {
        records.contains { $0.isOurs && $0.balancer == member.host.name && $0.server == server.path }
    }

    private func look(_ terms: DrainTerms, _ context: StepContext) async throws -> Balancers {
        try await Balancers(context.freshFacts(), for: context.target, areNeeded: terms.isRequired)
    }

    /// The states now.
    ///
    /// - Throws: if a server still gets connections: HAProxy's answers have no exit codes, and a reload discards the state.
    private func lookWhetherAway(_ terms: DrainTerms, _ context: StepContext) async throws -> Balancers {
        let now = try await look(terms, context)
        for member in now.members {
            for server in member.own where !server.isAway {
                throw OperatorMessage(
                    .stepFailed,
                    at: member.host.name.text,
                    "HAProxy was asked to drain \(server.path), but shows it as \(server.displayName): was it reloaded?"
                )
            }
        }
        return now
    }

    func hasLeft(_ terms: DrainTerms, _ context: StepContext) async throws -> Probe<DrainRecord> {
        let now = try await look(terms, context)
        var records: [BalancerRecord] = []
        for member in now.members {
            for server in member.own {
                let isOurs = server.heldBy == context.run.text
                guard server.isAway else {
                    return .notDone(detail: "\(server.path) is in service on \(member.host.name)")
                }
                guard !isOurs || server.sessions == 0 else {
                    return .notDone(detail: "\(server.path) of \(member.host.name) still has sessions")
                }
                let before = isOurs ? 0 : server.admin
                records.append(
                    BalancerRecord(balancer: member.host.name, server: server.path, before: before, isOurs: isOurs)
                )
            }
        }
        return .done(
            output: DrainRecord(servers: records, sessionsCut: 0),
            detail: "it is out of service on \(Self.list(now.members))"
        )
    }

    /// Re-enables the master as soon as it serves; until then it stays drained, whatever else is rolled back.
    func undoLeaving(_ record: DrainRecord, _ context: StepContext) async throws {
        let master = try context.target.requiredHost
        do {
            let served = record.served ?? .unknown
            try await context.proveAPIServer(of: master, by: served, within: .seconds(120))
        } catch let problem as OperatorMessage where problem.code == .deadline {
            throw OperatorMessage(
                .partial,
                "load balancers send no clients to this master: \(problem.event)",
                state: "It stays drained; once it serves, the next run that drains a master enables it again",
                next: problem.next
            )
        }
        _ = try await BalancerRelease.release(
            .api,
            heldBy: context.run.text,
            on: Set(record.servers.map(\.balancer)),
            context
        )
    }
}

import ClusterModel
import RunEngine

/// `etcd.move-leader`: hands leadership to another healthy voter before its holder is stopped.
///
/// Otherwise the others notice only after an election timeout, and writes wait meanwhile. `move-leader` must be sent to the
/// leader. A move has a cost too: a write that is proposed at that moment may be dropped, and fails seconds later. So if masters
/// take turns, the leader comes last and hands over to a member that has had its turn. Leadership then moves only once.
struct MoveEtcdLeader: Step {
    static let kind = "etcd.move-leader"
    static let summary = "Hand etcd's leadership to another member"
    static let stepClass = StepClass.guarded
    var traits: StepTraits { StepTraits(Self.stepClass, purpose: atItsTurn ? .preparation : nil) }

    @Parameter("true: find the leader when this host's turn comes, not when planning") var atItsTurn =
        false

    struct Output: Codable, Sendable {
        /// The host of the leader afterwards; empty if this host no longer led, or had no successor.
        let leader: String
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        target.cluster.etcdHosts.filter { !atItsTurn || $0.name == target.name }.map {
            FactRequest(EtcdStatus(pki: target.cluster.paths.pki), on: $0.name)
        }
    }

    func reasonToBeLast(_ facts: any FactReader, on target: StepTarget) async -> String? {
        guard atItsTurn, target.cluster.etcdHosts.contains(where: { $0.name == target.name }) else {
            return nil
        }
        let look = await facts.look(at: EtcdStatus(pki: facts.cluster.paths.pki), on: target.name)
        guard case .seen(let own) = look, own.isLeader else { return nil }
        return "it leads etcd"
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let own = try await facts.read(EtcdStatus(pki: facts.cluster.paths.pki), on: target.name)
        if atItsTurn, target.cluster.etcdHosts.count > 1 { return .unknown(until: "its turn comes") }
        if own.couldNotLook == true {
            return .warning("whether it leads etcd cannot be determined: \(own.problem ?? "")")
        }
        guard own.answers else { return .noop("its etcd does not answer, so it is not the leader") }
        guard own.isLeader else { return .noop("it is not the leader") }
        guard !own.isAlone else { return .noop("its cluster has no other member") }
        guard let next = Self.successor(await .read(facts, except: [target.name]), of: target.name) else {
            return .noop("there is no other healthy voter to lead")
        }
        return .change([
            PlannedChange(
                "hand leadership to \(next.host)",
                commands: ["etcdctl move-leader \(String(next.status.memberID, radix: 16))"]
            )
        ])
    }

    /// The first healthy voter; if hosts take `turns`, prefers the previous host, or the last host if this host is the first.
    private static func successor(
        _ health: EtcdHealth,
        of host: HostName,
        turns: [HostName] = []
    ) -> (host: HostName, status: EtcdStatus.Value)? {
        let healthy = health.healthy.filter { $0.host != host && !$0.status.isLearner }
        let own = turns.firstIndex(of: host) ?? 0
        let preferred = Array(turns.prefix(own).reversed()) + turns.dropFirst(own).reversed()
        return preferred.lazy.compactMap { name in healthy.first { $0.host == name } }.first ?? healthy.first
    }

    func perform(_ context: StepContext) async throws -> Output {
        let fact = EtcdStatus(pki: context.target.cluster.paths.pki)
        let own = try await context.facts.read(fact, on: context.target.name)
        let turns = atItsTurn ? context.turns : []
        guard own.isLeader, !own.isAlone,
            let next = Self.successor(await .now(context), of: context.target.name, turns: turns)
        else {
            return Output(leader: "")
        }
        let command = RemoteCommand(
            Script.moveEtcdLeader,
            [context.target.cluster.paths.pki, String(next.status.memberID, radix: 16)]
        )
        let outcome = try await context.guardedOutcome(command, deadline: .seconds(60))
        let after = try await context.freshFacts().read(fact, on: context.target.name)
        guard !after.isLeader else {
            let why = outcome.errorText.split(separator: "\n").last.map(String.init) ?? "code \(outcome.exitCode)"
            throw OperatorMessage(.stepFailed, "it still leads: \(why)")
        }
        return Output(leader: next.host.text)
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        let fact = EtcdStatus(pki: context.target.cluster.paths.pki)
        let own = try await context.freshFacts().read(fact, on: context.target.name)
        guard own.answers, own.isLeader, !own.isAlone else {
            return .done(output: Output(leader: ""), detail: "it does not lead")
        }
        return .notDone(detail: "it still leads")
    }
}

extension EtcdStatus.Value {
    /// kubeadm's first master starts a cluster of its own when it loses its data, and cannot hand that to the real members.
    fileprivate var isAlone: Bool { members.count == 1 }
}

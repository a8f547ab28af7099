import ClusterModel
import RunEngine

/// `etcd.keep-quorum`: continues with a host only if the other members have quorum without its member.
///
/// The step ignores the health of the host's own member, so it never blocks the repair of that member.
struct KeepQuorum: RepeatableStep {
    static let kind = "etcd.keep-quorum"
    static let summary = "Continue only if etcd has quorum without this host's member"
    static let stepClass = StepClass.read
    var traits: StepTraits { StepTraits(Self.stepClass, isDisruptive: true, purpose: .preparation) }

    func facts(on target: StepTarget) -> [FactRequest] {
        target.present(target.cluster.etcdHosts).map {
            FactRequest(EtcdStatus(pki: target.cluster.paths.pki), on: $0.name)
        }
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let members = target.cluster.etcdHosts.map(\.name)
        guard members.contains(target.name) else { return .noop("this host has no etcd member") }
        guard members.count > 1 else {
            return .warning("this host has the only etcd member: the cluster is unavailable while it is down")
        }
        if let obstacle = await obstacle(UnboundFacts(facts), target) {
            return .blocked(.refusal(obstacle, next: Diagnosis.etcdMembers))
        }
        return .change([PlannedChange("check that the other etcd members have quorum")])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        // An election finishes within seconds.
        try await context.wait(within: .minutes(1), failure: "etcd needs this member", next: Diagnosis.etcdMembers) {
            await obstacle(context.freshFacts(readingAhead: facts(on: context.target)), context.target)
        }
        return StepNote()
    }

    private func obstacle(_ facts: any FactReader, _ target: StepTarget) async -> String? {
        let others = await EtcdHealth.read(facts, except: [target.name] + target.without)
        let voters = others.members.isEmpty ? target.cluster.etcdHosts.count : others.voters
        guard !Quorum.holds(healthy: others.healthyVoters, of: voters) else { return nil }
        let reasons = others.degradations.filter { if case .unhealthy = $0 { true } else { false } }
        return "without \(target.name), \(others.healthyVoters) of \(voters) etcd members are known to be healthy, "
            + "and quorum needs \(Quorum.needed(voters: voters))\(reasons.isEmpty ? "" : " (\(reasons.text))")"
    }
}

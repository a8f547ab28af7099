import ClusterModel
import RunEngine

/// `restore.rehearse-outage`: checks whether the outage steps of a restore would refuse on this host, and runs none of them.
struct RehearseOutage: RepeatableStep {
    static let kind = "restore.rehearse-outage"
    static let summary = "Check that nothing on a host would refuse the outage of a restore"
    static let stepClass = StepClass.read

    @Parameter("the backup's id") var backup: String
    @Parameter("the age identity file on the admin machine, for an encrypted backup") var identity = ""

    private func steps(on target: StepTarget) throws -> [any Step] {
        let host = try target.requiredHost
        let isMember = target.cluster.etcdHosts.contains { $0.name == host.name }
        return try (host.has(.loadBalancer) ? [CloseLoadBalancer(parameters: [:])] : [])
            + (host.has(.master)
                ? [
                    RestoreEncryptionKeys(parameters: ["backup": .string(backup), "identity": .string(identity)]),
                    ParkControlPlane(parameters: [:]), StartControlPlane(parameters: [:]),
                ] : [])
            + (isMember
                ? [ParkEtcd(parameters: [:]), SetEtcdDataAside(parameters: [:]), StartEtcd(parameters: [:])] : [])
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        ((try? steps(on: target)) ?? []).flatMap { $0.facts(on: target) }
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let steps = try steps(on: target)
        for step in steps {
            if case .blocked(let message) = try await step.decide(UnboundFacts(facts), on: target) {
                return .blocked(message)
            }
        }
        return .noop("a restore could run \(steps.map { type(of: $0).kind }.listed) here")
    }

    func perform(_ context: StepContext) async throws -> StepNote { StepNote() }
}

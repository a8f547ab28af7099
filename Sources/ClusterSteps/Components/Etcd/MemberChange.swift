import ClusterModel
import FoundationEssentials
import RunEngine

/// A step that changes the member list for one `member`; it runs on the first other healthy member, and the rest have nothing to do.
protocol MemberStep: Step {
    /// The host of the affected member, as runbooks give it.
    var member: String { get }
    /// Decides on the survivor that is to act.
    func decide(_ view: EtcdSurvivors, about host: Host, in cluster: Cluster) throws -> Decision
}

extension MemberStep {
    static var stepClass: StepClass { .guarded }

    func facts(on target: StepTarget) -> [FactRequest] { EtcdSurvivors.facts(of: member, in: target.cluster) }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let host = try EtcdMemberParameter.host(member, in: target.cluster)
        guard target.name != host.name else { return .noop("runs on another member") }
        let view = try await EtcdSurvivors(facts, of: host)
        guard let chosen = view.chosen else {
            return .blocked(OperatorMessage(.refused, "no other member of etcd is healthy"))
        }
        return chosen == target.name
            ? try decide(view, about: host, in: target.cluster) : .noop("runs on \(chosen)")
    }

    /// The others' view of the member, as the step's own host has it.
    func survivors(_ context: StepContext) async throws -> EtcdSurvivors {
        try await EtcdSurvivors(context.facts, of: try EtcdMemberParameter.host(member, in: context.target.cluster))
    }
}

/// The actions of a `MemberStep` on its host.
enum MemberChange {
    /// Runs a script on the step's host that ends with the member list, and returns that list.
    static func perform(
        _ script: StaticString,
        _ arguments: [String],
        _ context: StepContext,
        deadline: Duration = .seconds(180)
    ) async throws -> [EtcdMemberEntry] {
        let command = RemoteCommand(
            script,
            [context.target.cluster.paths.pki] + arguments
        )
        let outcome = try await context.guarded(command, deadline: deadline)
        do { return try MemberListJSON.members(outcome.text) } catch {
            throw OperatorMessage(.stepFailed, "the member list cannot be read: \(outcome.text.prefix(200))")
        }
    }

    /// The members as the step's own host lists them now.
    static func members(_ context: StepContext) async throws -> [EtcdMemberEntry] {
        let fact = EtcdStatus(pki: context.target.cluster.paths.pki)
        let status = try await context.freshFacts().read(fact, on: context.target.name)
        guard !status.members.isEmpty else {
            throw OperatorMessage(
                .stepFailed,
                "its etcd does not list the members: \(status.problem ?? "it knows no leader")"
            )
        }
        return status.members
    }

}

import ClusterModel
import RunEngine

/// `etcd.disarm`: clears the alarm NOSPACE, once every member has space again.
///
/// Before that, etcd would raise the alarm again at once. `alarm disarm` clears every alarm, so the step refuses if there is also a
/// CORRUPT alarm: the corrupt member must be replaced first.
struct DisarmEtcd: Step {
    static let kind = "etcd.disarm"
    static let summary = "Disarm etcd's alarm NOSPACE once there is space"
    static let stepClass = StepClass.guarded

    struct Output: Codable, Sendable {
        /// The fullest member's share of its quota.
        let quotaPercent: Int
    }

    func facts(on target: StepTarget) -> [FactRequest] { OutOfSpace.facts(target) }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let (health, otherwise) = try await OutOfSpace.health(facts, on: target)
        guard let health else { return otherwise }
        if let corrupt = Self.otherAlarm(health) { return .blocked(corrupt) }
        return .change([
            PlannedChange(
                "disarm the alarm when every member is below its quota; etcd then accepts writes again",
                commands: ["etcdctl alarm disarm"]
            )
        ])
    }

    private static func otherAlarm(_ health: EtcdHealth) -> OperatorMessage? {
        guard let other = health.alarms.first(where: { !$0.isOutOfSpace }) else { return nil }
        let host = health.statuses.first { $0.status.memberID == other.member }?.host
        return OperatorMessage(
            .refused,
            "etcd also raised the alarm \(other), and alarms can only be disarmed all at once",
            state: "Nothing was changed",
            next: host.map {
                "replace that member first: rollbook run etcd-member-replace --host \($0) --reason bad-disk"
            }
                ?? "find that member's host: rollbook facts --only etcd.status"
        )
    }

    func perform(_ context: StepContext) async throws -> Output {
        let health = await EtcdHealth.read(context.facts)
        if let other = Self.otherAlarm(health) { throw other }
        let spaces = health.statuses.filter(\.status.answers).map { ($0.host, EtcdSpace($0.status)) }
        if let full = spaces.first(where: { $0.1.quotaPercent >= 95 }) {
            throw OperatorMessage(
                .stepFailed,
                "\(full.0) is still too full: \(full.1.text)",
                state: "The alarm stays",
                next: "find out what fills it: rollbook backups inspect; then delete it, or raise --quota-backend-bytes"
            )
        }
        let command = RemoteCommand(Script.disarmEtcd, [context.target.cluster.paths.pki])
        try await context.guarded(command, deadline: .seconds(120))
        return Output(quotaPercent: spaces.map(\.1.quotaPercent).max() ?? 0)
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        let fact = EtcdStatus(pki: context.target.cluster.paths.pki)
        let own = try await context.freshFacts().read(fact, on: context.target.name)
        guard own.answers, own.leader != 0 else { return .cannotTell(detail: "its etcd does not report its alarms") }
        guard own.alarms.isEmpty else { return .notDone(detail: own.alarms.map(\.description).joined(separator: ", ")) }
        return .done(
            output: Output(quotaPercent: EtcdSpace(own).quotaPercent),
            detail: "there is no alarm"
        )
    }
}

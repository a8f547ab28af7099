import ClusterModel
import RunEngine

/// `etcd.compact`: drops old revisions of keys when etcd has run out of space, so that defragmentation can free some.
///
/// The API server compacts every 5 minutes, so this step is useful only under the alarm NOSPACE. Watchers that lag behind the
/// kept revisions list their objects again, as they are designed to. Source: etcd "Maintenance", space quota.
struct CompactEtcd: Step {
    static let kind = "etcd.compact"
    static let summary = "Drop old revisions, only if etcd is out of space"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.irreversible(reason: "old revisions of keys are deleted permanently")

    @Parameter("how many of the newest revisions are kept") var keep = 100

    private var kept: Int { max(0, keep) }

    struct Output: Codable, Sendable {
        /// Older revisions were dropped; 0 if no revision was old enough.
        let revision: Int64
    }

    func facts(on target: StepTarget) -> [FactRequest] { OutOfSpace.facts(target) }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let (health, otherwise) = try await OutOfSpace.health(facts, on: target)
        guard let health else { return otherwise }
        return .change([
            PlannedChange(
                "etcd is out of space: drop what is older than its newest \(kept) revisions, now at "
                    + "\(health.highestRevision)",
                commands: ["etcdctl compact --physical \(max(0, health.highestRevision - Int64(kept)))"]
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> Output {
        let command = RemoteCommand(
            Script.compactEtcd,
            [context.target.cluster.paths.pki, String(kept)]
        )
        let outcome = try await context.guardedOutcome(command, deadline: .seconds(900))
        let revision = outcome.text.split(separator: "\n").last.flatMap { Int64($0) }
        guard outcome.exitCode == 0, let revision else {
            throw OperatorMessage(.stepFailed, outcome.reason)
        }
        return Output(revision: revision)
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        .notDone(detail: "compacting again only drops a little more")
    }
}

/// The alarm NOSPACE, as the steps that end it see it.
enum OutOfSpace {
    static func facts(_ target: StepTarget) -> [FactRequest] {
        target.cluster.etcdHosts.map { FactRequest(EtcdStatus(pki: target.cluster.paths.pki), on: $0.name) }
    }

    /// Returns etcd's health if this target is the first healthy member and so must act; otherwise, the decision for this target.
    static func health(
        _ facts: any FactReader,
        on target: StepTarget
    ) async throws -> (health: EtcdHealth?, otherwise: Decision) {
        let health = await EtcdHealth.read(facts)
        guard health.isOutOfSpace else { return (nil, .noop("etcd is not out of space")) }
        guard let chosen = health.healthy.first(where: { !$0.status.isLearner })?.host else {
            return (nil, .blocked(OperatorMessage(.refused, "no member of etcd is healthy")))
        }
        return chosen == target.name ? (health, .noop("")) : (nil, .noop("runs on \(chosen)"))
    }
}

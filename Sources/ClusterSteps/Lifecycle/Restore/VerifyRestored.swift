import ClusterModel
import RunEngine

/// `restore.verify`: checks that the restored members are one healthy cluster, and have the backup's data.
///
/// The step polls the members only until all are healthy, because no client is served before the API servers start. It counts live
/// keys, as the backup's manifest does. Keys with a lease may be gone by now: every API server has such a key in
/// `/registry/masterleases/`, which expires 15 s after that server stops.
struct VerifyRestored: Step {
    static let kind = "restore.verify"
    static let summary = "Compare what the restored members hold with the backup"
    static let stepClass = StepClass.read

    struct Output: Codable, Sendable {
        let cluster: String
        let revision: Int64
        let keys: Int64
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        .change([
            PlannedChange("compare the keys of all restored members with each other and with the backup (reads only)")
        ])
    }

    func perform(_ context: StepContext) async throws -> Output {
        guard let opened = try context.openedRestore else {
            throw OperatorMessage(.stepFailed, "no step of this run says what the backup holds")
        }
        let cluster = context.target.cluster
        let health = try await whenHealthy(context)
        let least = opened.leastKeys ?? opened.keys
        var (revision, keys) = (Int64(0), opened.keys)
        for host in context.target.present(cluster.etcdHosts) {
            let answer = try await context.connection(to: host).run(
                RemoteCommand(
                    Script.verifyRestored,
                    [cluster.paths.pki]
                ),
                limits: CommandLimits(deadline: .seconds(120))
            )
            guard answer.succeeded, let found = try? KeyCount(answer.output.text) else {
                throw OperatorMessage(
                    .stepFailed,
                    at: host.name.text,
                    "its keys cannot be counted: \(answer.errorOutput.lastLine)"
                )
            }
            guard found.keys >= least, found.keys <= opened.keys, found.revision >= opened.revision else {
                throw differs(
                    "it holds \(found.keys) keys at revision \(found.revision), the backup \(opened.keys) "
                        + "(\(least) of them without a lease) at \(opened.revision)",
                    at: host.name.text
                )
            }
            if let first = opened.firstRevision, found.revision < first {
                throw differs(
                    "it is at revision \(found.revision), and had to start at \(first): clients that watch would miss changes",
                    at: host.name.text
                )
            }
            (revision, keys) = (max(revision, found.revision), min(keys, found.keys))
        }
        do { _ = try await CompareKeyspace().compare(health, context) } catch let message as OperatorMessage
            where message.code == .integrity
        {
            throw differs(message.event, at: message.place)
        }
        return Output(
            cluster: String(health.healthy.first?.status.clusterID ?? 0, radix: 16),
            revision: revision,
            keys: keys
        )
    }

    private func differs(_ how: String, at place: String?) -> OperatorMessage {
        OperatorMessage(
            .integrity,
            at: place,
            how,
            state:
                "The control plane is still stopped, and the old data is kept aside on every host; a rollback puts it back"
        ).continued(by: .abandon)
    }

    /// Waits up to a minute for `etcd.healthy` to open, and returns the members' status.
    private func whenHealthy(_ context: StepContext) async throws -> EtcdHealth {
        try await context.wait(within: .minutes(1), failure: "etcd is not healthy", then: .resume()) {
            let health = await EtcdHealth.now(context)
            guard case .closed(let message) = EtcdHealthyGate().verdict(on: health) else { return .done(health) }
            let disarm = "the backup has an alarm: on an etcd host, etcdctl alarm disarm"
            return .notYet(message.event, next: health.alarms.isEmpty ? message.next ?? Diagnosis.etcdMembers : disarm)
        }
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> { .notDone(detail: "counting is simply repeated") }
}

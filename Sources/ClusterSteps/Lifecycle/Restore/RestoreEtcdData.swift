import BackupStore
import ClusterModel
import RunEngine

/// `etcd.restore-data`: moves the data that `etcd.prepare-data` created into the place of the old data, which was set aside.
///
/// The step only renames within a file system, so it is fast. etcd is started only when all members have their data, because a
/// single member would wait for the others, or come up beside their old cluster.
struct RestoreEtcdData: ConsequentialStep {
    static let kind = "etcd.restore-data"
    static let summary = "Put a member's prepared data into its place"
    static let stepClass = StepClass.guarded
    var losses: [String] { ["everything that was written to etcd after the backup"] }
    static let reversal = Reversal.undoable

    @Parameter("prepare the data from this backup first; better done earlier, by etcd.prepare-data") var backup: String?
    @Parameter("with backup: age identity file on the admin machine, for an encrypted one") var identity: String?

    struct Output: Codable, Sendable {
        /// The digest of `member/snap/db`; nil if this step prepared the data itself and was then interrupted.
        let database: FileDigest?
    }

    /// The preparation step, which this step also performs if it is given a backup.
    private func preparation() throws -> PrepareEtcdData? {
        try backup.map { try PrepareEtcdData(parameters: ["backup": .string($0), "identity": identity.parameter]) }
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        [FactRequest(EtcdInstallation(paths: target.cluster.paths), on: target.name)]
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let prepared = try await preparation()?.decide(facts, on: target) ?? .change([])
        guard case .change(let preparing) = prepared else { return prepared }
        let found = try await facts.read(EtcdInstallation(paths: facts.cluster.paths), on: target.name)
        let data = found.dataDirectory
        let place = found.isMountPoint ? "\(data)/.restore-RUN" : "\(data).restore-RUN"
        let log = found.walDirectory
        let placing = PlannedChange(
            "put the prepared data into \(data)\(log.isEmpty ? "" : ", and its log into \(log)")",
            commands: ["mv \(place)/member \(data)/member"] + (log.isEmpty ? [] : ["mv \(log).restore-RUN \(log)"])
        )
        return .change(preparing + [placing])
    }

    func perform(_ context: StepContext) async throws -> Output {
        let database = try await preparedDatabase(context)
        _ = try await EtcdScript.run(
            Script.restoreEtcdData,
            with: [context.run.text],
            in: context,
            deadline: .seconds(120)
        )
        return Output(database: database)
    }

    private func preparedDatabase(_ context: StepContext) async throws -> FileDigest? {
        if let preparation = try preparation() {
            // Preparing again would remove the data during a rename that may still be running.
            return context.isAttaching ? nil : try await preparation.perform(context).database
        }
        let made = try context.resultsOfAllStages(of: PrepareEtcdData.kind)
            .first { $0.host == context.target.name && $0.succeeded }
        guard let made else {
            throw OperatorMessage(
                .stepFailed,
                "no step of this run has made its data",
                next: "put \(PrepareEtcdData.kind) before this step in the runbook"
            ).continued(by: .abandon)
        }
        return try made.output.decode(PrepareEtcdData.Output.self).database
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        .notDone(detail: "putting the data in place a second time changes nothing")
    }

    /// Stops etcd first, because no other undo stops a member that was started but never found a leader.
    func undo(_ output: Output, _ context: StepContext) async throws {
        _ = try await EtcdScript.run(Script.parkEtcd, in: context, part: "park", deadline: .seconds(180))
        _ = try await EtcdScript.run(
            Script.restoreEtcdDataUndo,
            with: [context.run.text],
            in: context,
            part: "undo",
            deadline: .seconds(120)
        )
    }

}

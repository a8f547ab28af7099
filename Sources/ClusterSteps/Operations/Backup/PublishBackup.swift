package import BackupStore
package import ClusterModel
package import RunEngine

/// `backup.publish`: gives the finished backup its manifest and its final name, atomically.
///
/// Until this step, the files do not count as a backup. A backup without any snapshot is not published.
package struct PublishBackup: Step {
    package static let kind = "backup.publish"
    package static let summary = "Publish the backup: manifest, sync, one rename"
    package static let stepClass = StepClass.idempotent
    /// The step writes only on the admin machine.
    package var traits: StepTraits { StepTraits(Self.stepClass, changesHost: false) }

    @Parameter("true if etcd has other or older data than the newest good backup on purpose") var acceptLostData = false

    package init() {}

    package struct Output: Codable, Sendable {
        package let id: BackupID
        package let path: String
        package let manifestSHA256: String
        package let result: BackupResult
        package let bytes: Int64
        package let revision: Int64?
        package let snapshotBytes: Int64?
    }

    package func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let outlook = try facts.view((any BackupOutlook).self)
        return .change([PlannedChange("publish the backup under \(outlook.location)")])
    }

    package func perform(_ context: StepContext) async throws -> Output {
        let staged = try await context.stagedBackup()
        var manifest = try manifest(for: staged, context)
        guard !manifest.snapshots.isEmpty else {
            throw OperatorMessage(
                .stepFailed,
                "no snapshot of etcd was taken",
                state: "Nothing was published; earlier backups are untouched",
                next: "see why: rollbook show \(context.run)"
            )
        }
        if let own = try await controllerArchive(in: staged, context) { manifest.archives.append(own) }
        let programs = try programs(for: manifest, context)
        manifest.programs = programs.isEmpty ? nil : programs
        if context.isFollowed(by: BackupsInUse.upgradeKind) { manifest.beforeUpgrade = true }
        return Output(try staged.publish(manifest))
    }

    /// The binaries that this run found on the hosts; if there are none, a stored etcd that can restore this backup.
    private func programs(for manifest: Manifest, _ context: StepContext) throws -> [String] {
        let seen = try context.backupOutputs(of: KeepPrograms.self).flatMap(\.output.programs)
        guard seen.isEmpty, let version = ProgramVersion(manifest.etcd.version) else { return seen }
        return try context.service(BackupWorkspace.self).store.programs.matching(.etcd, version).prefix(1).map(\.name)
    }

    /// The admin machine may be lost too, and a new one can restore with the old inventory and host keys.
    private func controllerArchive(in staged: StagedBackup, _ context: StepContext) async throws -> StoredArchive? {
        let workspace = try context.service(BackupWorkspace.self)
        let policy = context.target.cluster.backup
        let files = try workspace.ownFiles(policy.encrypts)
        guard !files.isEmpty, let name = ControllerFiles.name else { return nil }
        try staged.remove(name)
        let file = try staged.create(name)
        try file.append(ControllerFiles.archive(files, at: staged.id.moment))
        _ = try file.finish()
        let entries = try staged.entries(of: name)
        let encryption = try await AgeEncryption.required(by: policy, tools: workspace.tools, time: context.time)
        let sealed = try await staged.seal(name, with: encryption, time: context.time)
        return StoredArchive(host: nil, kind: .cluster, file: sealed, entries: entries)
    }

    private func manifest(for staged: StagedBackup, _ context: StepContext) throws -> Manifest {
        guard let opened = try context.backupOutputs(of: OpenBackup.self).first?.output else {
            throw StepFault("backup.publish needs a stage with backup.open before it")
        }
        let snapshots = try context.backupOutputs(of: SaveEtcdSnapshot.self)
        let archives = try context.backupOutputs(of: CollectFiles.self)
        let objects = try context.backupOutputs(of: CollectResources.self).map(\.output)
        let comparison = try context.backupResults(of: CompareKeyspace.kind)
        var missing = try context.backupResults(of: SaveEtcdSnapshot.kind, CollectFiles.kind)
            .filter { !$0.succeeded }
            .map { MissingItem(host: $0.host, what: $0.kind, why: $0.message ?? "it failed") }
        missing += archives.flatMap { host, output in
            output.missing.map { MissingItem(host: host, what: $0, why: "no such file") }
        }
        // Only data that a restore needs makes a backup partial. Anything else is only listed as missing.
        let left = archives.flatMap { host, output in
            (output.large ?? []).map {
                MissingItem(host: host, what: $0, why: "a link leads there, and it is too large")
            }
        }
        let missingObjects =
            try context.backupResults(of: CollectResources.kind).filter { !$0.succeeded }
            .map { MissingItem(host: $0.host, what: $0.kind, why: $0.message ?? "it failed") }
            + objects.flatMap { output in
                output.missing.map { MissingItem(host: output.master, what: $0.name, why: $0.why) }
            }
        let compared = try context.backupOutputs(of: CompareKeyspace.self).first?.output
        var degradations = opened.degradations + comparison.filter { !$0.succeeded }.compactMap(\.message)
        // A member that was already down has been reported.
        degradations += (compared?.unreached ?? [])
            .filter { opened.unhealthy?.contains($0) != true }
            .map { "\($0): its keyspace was not compared, for it could not be reached" }
        let workspace = try context.service(BackupWorkspace.self)
        var identity = opened.identity
        identity.kubeSystemUID = snapshots.lazy.compactMap(\.output.facts.kubeSystemUID).first
        if context.target.isInBackupRun, !acceptLostData {
            let revision = (snapshots.map(\.output.facts.revision) + [opened.etcd.revisionAtGate]).max() ?? 0
            let now = EtcdHistory(
                kubeSystemUID: identity.kubeSystemUID,
                etcdCluster: opened.etcd.clusterID,
                revision: revision
            )
            if let loss = try workspace.store.lossSinceNewestGood(now) {
                degradations.append("\(loss); if that is on purpose: rollbook run nightly-backup --accept-lost-data")
            }
        }
        var etcd = opened.etcd
        etcd.keyspaceHash = compared?.hash
        let cluster = context.target.cluster
        // If a member is already reported as degraded, do not report its missing snapshot separately.
        let lost = missing.filter { item in
            item.what != SaveEtcdSnapshot.kind || !degradations.contains { $0.hasPrefix("\(item.host): ") }
        }.map { "\($0.host): \($0.what): \($0.why)" }
        let result: BackupResult =
            !degradations.isEmpty
            ? BackupResult(.degraded, reasons: degradations + lost)
            : lost.isEmpty ? .complete : BackupResult(.partial, reasons: lost)
        return Manifest(
            id: staged.id,
            cluster: cluster.id,
            topology: cluster.topology,
            started: opened.started,
            published: context.time.now,
            run: context.run,
            program: context.plan.program,
            controller: workspace.controller,
            policy: TakenPolicy(cluster.backup),
            result: result,
            missing: missing + left + missingObjects,
            etcd: etcd,
            snapshots: snapshots.map {
                StoredSnapshot(host: $0.host, member: $0.output.member, file: $0.output.file, facts: $0.output.facts)
            },
            archives: archives.map(\.output.archive) + objects.map(\.archive),
            recipients: snapshots.contains { $0.output.file.encryption == .age } ? cluster.backup.recipients : [],
            verification: VerificationMark(level: 2, at: context.time.now),
            identity: identity
        )
    }

    /// A backup that was published before the journal could record it is adopted.
    package func probe(_ context: StepContext) async throws -> Probe<Output> {
        let workspace = try context.service(BackupWorkspace.self)
        switch try workspace.store.recover(try context.backupID) {
        case .adopted(let published), .finished(let published):
            return .done(
                output: Output(published),
                detail: "the backup is published and verified"
            )
        case .incomplete, .absent:
            return .notDone(detail: "the backup is not published yet")
        }
    }
}

extension PublishBackup.Output {
    init(_ published: PublishedBackup) {
        let best = published.manifest.bestSnapshot
        self.init(
            id: published.id,
            path: published.path,
            manifestSHA256: published.manifestSHA256,
            result: published.manifest.result,
            bytes: published.bytes,
            revision: best?.facts.revision,
            snapshotBytes: best?.file.plain.bytes
        )
    }
}

import BackupStore
import ClusterModel
import RunEngine

/// `restore.open`: verifies, before anything is stopped, that a backup can be restored and belongs to this cluster.
///
/// The plan checks everything that needs no writes: cluster id and CA, the files, the key, binaries and space. The run adds level
/// 3: it restores the snapshot into a scratch etcd on the admin machine, with the binaries that the restore itself will use.
struct OpenRestore: Step {
    static let kind = "restore.open"
    static let summary = "Verify that a backup can be restored and belongs to this cluster"
    static let stepClass = StepClass.read

    @Parameter("the backup's id") var backup: String
    @Parameter("the cluster's id, to confirm the restore") var confirm: String?
    @Parameter("age identity file on the admin machine, for an encrypted backup") var identity: String?
    @Parameter("hosts left out that are known to be off, separated by commas") var poweredOff: String?
    @Parameter("true: no restore follows, so nothing has to be confirmed") var rehearsal = false
    @Parameter("the runbook to name in next steps") var runbook = "etcd-restore"

    /// An input that was not given is an empty text.
    private var key: String? { identity.flatMap { $0.isEmpty ? nil : $0 } }

    struct Output: Codable, Sendable {
        let backup: String
        let revision: Int64
        let keys: Int64
        /// The number of keys that a restored etcd has once all leases have expired; nil in runs of earlier releases.
        let leastKeys: Int64?
        /// Version of the servers when the backup was taken.
        let etcd: String
        /// How long the restore in a scratch etcd took; nil in runs of earlier releases.
        var milliseconds: Int64?
        /// The revision at which the restored etcd starts; nil in runs of earlier releases.
        var firstRevision: Int64?
    }

    /// In copies of released runbooks, only the parameter `runbook` identifies a rollback.
    private func changes(_ facts: any FactReader, _ target: StepTarget) throws -> ChangesSinceBackup {
        let controlPlane: ChangesSinceBackup.ControlPlane = runbook == "upgrade-rollback" ? .rolledBack : .present
        return try ChangesSinceBackup(backup, identity: key, for: controlPlane, facts, target)
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        target.present(target.cluster.etcdHosts).map {
            FactRequest(EtcdStatus(pki: target.cluster.paths.pki), on: $0.name)
        }
            + target.present(target.cluster.hosts(in: .master)).map {
                FactRequest(CertificateAuthority(pki: target.cluster.paths.pki), on: $0.name)
            } + ChangesSinceBackup.facts(on: target)
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let outlook = try facts.view((any RestoreOutlook).self)
        let (manifest, level) = try outlook.backup(backup)
        guard manifest.cluster == facts.cluster.id else {
            return .blocked(
                OperatorMessage(
                    .security,
                    at: backup,
                    "it is a backup of cluster \(manifest.cluster), not of \(facts.cluster.id)"
                )
            )
        }
        guard let best = manifest.bestSnapshot else {
            return .blocked(OperatorMessage(.refused, at: backup, "it has no snapshot", next: "rollbook backups list"))
        }
        if manifest.files.contains(where: { $0.encryption == .age }), key == nil {
            return .blocked(
                OperatorMessage(
                    .refused,
                    at: backup,
                    "it is encrypted",
                    next: "--identity /path/of/the/age/identity"
                )
            )
        }
        let lost = LostHosts(target, in: runbook)
        if let problem = await lost.unreachable(facts, restoring: backup) { return .blocked(problem) }
        let changes = try changes(facts, target)
        let missingEtcd: ProgramOffer?
        let differences: [String]
        do {
            try await requireFit(manifest, facts, outlook, target)
            missingEtcd = try await etcdToTake(for: manifest, facts, outlook, target)
            differences = try await changes.review()
        } catch let error as BackupError {
            return .blocked(error.message)
        } catch let message as OperatorMessage {
            return .blocked(message)
        }
        let health = await EtcdHealth.read(facts, except: target.without, isReliedOn: false)
        var lines = [
            "  taken \(manifest.started), \(outlook.age(of: manifest.started).brief) ago; verified to level \(level)",
            "  snapshot of \(best.file.path): revision \(best.facts.revision), \(best.facts.liveKeys) keys, "
                + byteCount(best.file.plain.bytes),
        ]
        let revisions = try await changes.revisions(by: health)
        if let loss = revisions.loss {
            lines.append(loss)
            if let newest = health.newestWithoutQuorum, newest.status.revision > best.facts.revision {
                lines.append(
                    "  \(newest.host) still has its data, at revision \(newest.status.revision): to restore that, save it first "
                        + "(rollbook run etcd-save-member --host \(newest.host)), then restore the backup it makes"
                )
            }
            if Quorum.holds(healthy: health.healthy.count, of: health.voters) {
                lines.append(
                    "- etcd works now (\(health.healthy.count) of \(health.voters) voters healthy): this replaces it"
                )
            }
        } else if let (host, status) = health.unasked.first {
            lines.append(
                "- etcd on \(host) cannot be queried, and may be working (\(status.problem ?? "")): "
                    + "everything written since the backup is lost, and cannot be counted"
            )
        } else {
            lines.append("- no etcd answers: everything written since the backup is lost, and cannot be counted")
        }
        if manifest.result.kind != .complete {
            lines.append(
                "- the backup is \(manifest.result.kind.rawValue): \(manifest.result.reasons.joined(separator: "; "))"
            )
        }
        if let why = try outlook.unreadable(manifest.id) {
            lines.append("- the backup failed level 4, with its own keys: \(why)")
        }
        let etcd = if let missingEtcd { missingEtcd.version } else { try await outlook.etcdVersion(for: manifest) }
        lines += [revisions.start(with: etcd)] + differences + lost.outlook
        let taking = missingEtcd.map {
            [PlannedChange("copy \($0.name) from \($0.host.name), and keep it beside the backups")]
        }
        return .change(
            (taking ?? []) + [
                PlannedChange(
                    "restore backup \(backup) in a scratch etcd first, and check which cluster it belongs to",
                    diff: lines,
                    commands: ["rollbook backups verify \(backup) --level 3"]
                )
            ]
        )
    }

    /// The run repeats this check, because its plan may be old, or may come from a release without the check.
    private func requireFit(
        _ manifest: Manifest,
        _ facts: any FactReader,
        _ outlook: any RestoreOutlook,
        _ target: StepTarget
    ) async throws {
        try LostHosts(target, in: runbook).requireNamed(in: poweredOff, restoring: backup)
        try await LostHosts(target, in: runbook).requirePoweredOff(facts)
        try await facts.requireOwn(manifest, for: target)
        let members = target.present(facts.cluster.etcdHosts).count
        try await outlook.requireRestorable(manifest.id, members: members, identity: key)
    }

    /// Returns nil if a suitable etcd is available here, otherwise a host's etcd that the run will copy.
    ///
    /// Throws if neither exists.
    private func etcdToTake(
        for manifest: Manifest,
        _ facts: any FactReader,
        _ outlook: any RestoreOutlook,
        _ target: StepTarget
    ) async throws -> ProgramOffer? {
        do {
            try await outlook.requireEtcd(for: manifest)
            return nil
        } catch let lack as BackupError {
            let offers = await ProgramOffer.all(of: target.present(facts.cluster.etcdHosts), facts)
            guard let wanted = ProgramVersion(manifest.etcd.version),
                let offer = offers.first(where: { $0.kit == .etcd && $0.version.hasMinor(of: wanted) })
            else { throw lack }
            try await outlook.requireRunnable(architecture: offer.architecture)
            return offer
        }
    }

    func perform(_ context: StepContext) async throws -> Output {
        let cluster = context.target.cluster
        let lost = LostHosts(context.target, in: runbook)
        if !rehearsal {
            try cluster.requireConfirmed(
                by: confirm ?? "",
                loss: "a restore replaces all that etcd holds",
                next: lost.command(backup)
            )
        }
        let outlook = try context.service((any RestoreOutlook).self)
        let manifest = try outlook.backup(backup).manifest
        let facts = await context.freshFacts(readingAhead: self.facts(on: context.target))
        let changes = try changes(facts, context.target)
        try await requireFit(manifest, facts, outlook, context.target)
        _ = try await changes.review()
        _ = try await etcdToTake(for: manifest, context.facts, outlook, context.target)?.keep(context)
        let health = await EtcdHealth.read(facts, except: context.target.without)
        let revisions = try await changes.revisions(by: health)
        // A failure here is not reported: `etcd.prepare-data` then does the same work, and reports its own.
        async let prepared: Void? = try? prepareDatabase(of: manifest, after: revisions, context)
        let output = try await Self.prove(manifest, isRehearsal: rehearsal, identity: key, after: revisions, context)
        await prepared
        return output
    }

    /// Runs beside the test of the backup, and writes only on the admin machine; a rehearsal reports the time of the test alone.
    private func prepareDatabase(
        of manifest: Manifest,
        after revisions: RevisionsSinceBackup,
        _ context: StepContext
    ) async throws {
        guard !rehearsal, let host = context.target.present(context.cluster.etcdHosts).first else { return }
        let first = try await Self.firstRevision(of: manifest, after: revisions, context)
        let member = try await PrepareEtcdData.member(on: host.name, firstRevision: first, context)
        try await context.service((any RestoreSource).self)
            .prepareDatabase(of: manifest.id, for: member, identity: key, context.time)
    }

    private static func firstRevision(
        of manifest: Manifest,
        after revisions: RevisionsSinceBackup,
        _ context: StepContext
    ) async throws -> Int64? {
        let etcd = try await context.service((any RestoreOutlook).self).etcdVersion(for: manifest)
        return etcd.bumpsRevisions ? revisions.first : manifest.bestSnapshot?.facts.revision
    }

    /// Restores the backup in a scratch etcd, and chooses the revision at which all members will start.
    static func prove(
        _ manifest: Manifest,
        isRehearsal: Bool = false,
        identity: String?,
        after revisions: RevisionsSinceBackup,
        _ context: StepContext
    ) async throws -> Output {
        let firstRevision = try await firstRevision(of: manifest, after: revisions, context)
        context.progress("restoring in a scratch etcd")
        let report = try await context.service((any RestoreSource).self).prove(
            manifest.id,
            // A rehearsal has the time, and records its result for the whole backup.
            everySnapshot: isRehearsal,
            identity: identity,
            context.time
        )
        if let error = report.error { throw error.message }
        guard report.reached == 3, let best = manifest.bestSnapshot else {
            throw OperatorMessage(
                .integrity,
                at: manifest.id.text,
                report.notes.first ?? "it could not be restored",
                state: "Nothing was changed"
            )
        }
        return Output(
            backup: manifest.id.text,
            revision: best.facts.revision,
            keys: best.facts.liveKeys,
            leastKeys: (report.restore?.snapshot ?? best.facts).restoredKeys.lowerBound,
            etcd: manifest.etcd.version,
            milliseconds: report.restore?.took.milliseconds,
            firstRevision: firstRevision
        )
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        .notDone(detail: "a backup is simply verified again")
    }
}

extension StepContext {
    /// What the first step of this restore or rebuild has found; nil in a runbook without one.
    var openedRestore: OpenRestore.Output? {
        get throws {
            try resultsOfAllStages(of: OpenRestore.kind, OpenRebuild.kind).first?.output.decode(OpenRestore.Output.self)
        }
    }
}

extension EtcdHealth {
    /// The member with the newest data if there is no quorum; it may have the only copy of the writes since the backup.
    fileprivate var newestWithoutQuorum: (host: HostName, status: EtcdStatus.Value)? {
        guard !Quorum.holds(healthy: healthyVoters, of: voters) else { return nil }
        return statuses.filter(\.status.answers).max { $0.status.revision < $1.status.revision }
    }
}

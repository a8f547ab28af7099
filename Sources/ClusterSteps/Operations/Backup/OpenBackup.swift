import BackupStore
import ClusterModel
import RunEngine

/// `backup.open`: starts a backup on the admin machine, if everything that the backup needs is there.
///
/// The step finds problems before the first snapshot that would fail the backup later: too little space, or unusable encryption.
struct OpenBackup: Step {
    static let kind = "backup.open"
    static let summary = "Start a backup on the admin machine"
    static let stepClass = StepClass.idempotent
    /// The step writes only on the admin machine.
    var traits: StepTraits { StepTraits(Self.stepClass, changesHost: false) }

    struct Output: Codable, Sendable {
        let started: UTCMoment
        /// What etcd said just before the first snapshot.
        let etcd: EtcdState
        /// What is degraded although etcd works.
        let degradations: [String]
        /// Hosts whose member is among the degradations; nil in older journals.
        package let unhealthy: [String]?
        package let identity: ClusterIdentity
        /// For reminders and metrics; nil in older journals, and when no master could be asked.
        var certificates: CertificateExpiry?
        /// Nil if the backup has the run's id.
        var id: BackupID?
    }

    package func facts(on target: StepTarget) -> [FactRequest] {
        target.cluster.etcdHosts.map { FactRequest(EtcdStatus(pki: target.cluster.paths.pki), on: $0.name) }
    }

    package func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let health = await EtcdHealth.read(facts)
        let sizes = health.healthy.map { Int64(clamping: $0.status.databaseBytes) }
        let outlook = try facts.view((any BackupOutlook).self)
        let snapshots = facts.cluster.backup.snapshotFrom == .one ? Array(sizes.prefix(1)) : sizes
        if let obstacle = await outlook.obstacle(databaseBytes: snapshots) { return .blocked(obstacle) }
        let policy = facts.cluster.backup
        let encryption =
            policy.encryption == .none || policy.recipients.isEmpty
            ? "not encrypted" : "encrypted to \(policy.recipients.count) age recipients"
        return .change([PlannedChange("new backup in \(outlook.location), \(encryption)")])
    }

    package func perform(_ context: StepContext) async throws -> Output {
        let cluster = context.target.cluster
        let workspace = try context.service(BackupWorkspace.self)
        _ = try workspace.store.cleanStaging(now: context.time.now)
        _ = try await AgeEncryption.required(by: cluster.backup, tools: workspace.tools, time: context.time)
        let wanted = facts(on: context.target).filter { !context.target.without.contains($0.host) }
        let health = await EtcdHealth.read(context.factsAtStart(readingAhead: wanted), except: context.target.without)
        try workspace.store.requireSpace(
            databaseBytes: health.healthy.map { Int64(clamping: $0.status.databaseBytes) }
        )
        let id = try laterID(context)
        // A backup with a later id is created by its first file, once the journal has that id.
        if id == nil { _ = try await context.stagedBackup() }
        let started = context.time.now
        let pki = await readPKI(context, without: health.degradations.compactMap(\.unhealthyHost))
        return Output(
            started: started,
            etcd: health.recorded,
            degradations: health.degradations.map(\.description),
            unhealthy: health.degradations.compactMap(\.unhealthyHost?.text),
            identity: ClusterIdentity(caFingerprint: pki.authority?.fingerprint),
            certificates: pki.firstExpiry,
            id: id
        )
    }

    /// The id of a backup at the end of an upgrade or a rollback; nil for any other.
    ///
    /// The run's own id refers to the state before its changes, and the hosts keep their old files under that id.
    private func laterID(_ context: StepContext) throws -> BackupID? {
        guard try !context.results(of: Self.kind, BackupsInUse.upgradeKind).isEmpty else { return nil }
        return try BackupID(context.run).successor(at: context.time.now)
    }

    /// Hosts that are known to be in trouble are not waited for a second time.
    private func readPKI(
        _ context: StepContext,
        without silent: [HostName]
    ) async -> (authority: CertificateAuthority.Value?, firstExpiry: CertificateExpiry?) {
        let paths = context.cluster.paths
        let fact = HostCertificates(paths: paths, address: "")
        let masters = context.target.otherMasters.filter { !silent.contains($0.name) }
        let authority = masters.prefix(1).map { FactRequest(CertificateAuthority(pki: paths.pki), on: $0.name) }
        let facts = await context.freshFacts(readingAhead: authority + masters.map { FactRequest(fact, on: $0.name) })
        let certificates = await SharedReading(facts, of: masters) { _ in fact }.known
        return (await facts.authority(for: context.target), .first(of: certificates, paths))
    }

    /// An open backup is found again automatically, so opening it twice is harmless.
    package func probe(_ context: StepContext) async throws -> Probe<Output> {
        .notDone(detail: "opening a backup again changes nothing")
    }

}

extension EtcdHealth {
    /// The part that a manifest keeps.
    fileprivate var recorded: EtcdState {
        let leader = healthy.first { $0.status.isLeader }?.status.name ?? ""
        // Without quorum no member is healthy, but members that answer still report their cluster id and version.
        let known = healthy.first?.status ?? statuses.first { $0.status.answers }?.status
        return EtcdState(
            clusterID: String(known?.clusterID ?? 0, radix: 16),
            version: known?.version ?? "",
            leader: leader,
            revisionAtGate: max(highestRevision, known?.revision ?? 0),
            members: members.map {
                EtcdMember(
                    id: $0.hexID,
                    name: $0.name,
                    peerURLs: $0.peerURLs,
                    clientURLs: $0.clientURLs,
                    isLearner: $0.isLearner
                )
            }
        )
    }
}

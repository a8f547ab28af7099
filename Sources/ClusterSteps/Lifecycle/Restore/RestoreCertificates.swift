import ClusterModel
import RunEngine
import BackupStore

/// `certificates.restore`: restores a master's damaged certificates from the newest good backup that has its files.
///
/// The backup's certificates may have expired, but they have the names that new ones need. A lost CA exists nowhere else.
struct RestoreCertificates: RepeatableStep {
    static let kind = RecoverCertificates.restoringKind
    static let summary = "Take damaged certificates and their keys from the newest good backup"
    static let stepClass = StepClass.idempotent
    var subjects: [StepSubject] { [.thing("damaged certificates")] }

    @Parameter("the age identity file on the admin machine, for an encrypted backup") var identity = ""

    func facts(on target: StepTarget) -> [FactRequest] { target.certificateFacts }

    private func damaged(_ state: PKIState.Value) -> [String] {
        (state.authorities + state.leaves).filter(\.isDamaged).flatMap {
            $0.path.hasSuffix(".crt") ? [$0.path, $0.path.dropLast(3) + "key"] : [$0.path]
        }
    }

    private static func source(for host: HostName, _ outlook: any RestoreOutlook) throws -> Manifest? {
        try outlook.newestGood { $0.archives.contains { $0.file.name == .archive(of: host) } }
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let paths = damaged(try await facts.certificates(on: target.name))
        guard !paths.isEmpty else { return .noop("no file is damaged") }
        guard let backup = try Self.source(for: target.name, facts.view((any RestoreOutlook).self)) else {
            return .warning("there is no backup to take \(paths.listed) from")
        }
        guard backup.archives.allSatisfy({ $0.file.encryption == .none }) || !identity.isEmpty else {
            return .warning("backup \(backup.id) is encrypted, and is not used", next: "--identity FILE")
        }
        guard await isOfThisCluster(backup, facts, target) else {
            return .warning("backup \(backup.id) has another CA, and is not used")
        }
        // Open the archive now to test the key.
        _ = try await saved(in: backup, facts, target)
        return .change([PlannedChange("take \(paths.listed) from backup \(backup.id)")])
    }

    private func saved(
        in backup: Manifest,
        _ facts: any FactReader,
        _ target: StepTarget
    ) async throws -> ArchivedFiles? {
        guard let archive = backup.archives.first(where: { $0.file.name == .archive(of: target.name) }) else {
            return nil
        }
        return try await facts.files(of: archive, in: backup.id, identity: identity)
    }

    /// A backup from before a CA rotation would restore the old CA.
    private func isOfThisCluster(_ backup: Manifest, _ facts: any FactReader, _ target: StepTarget) async -> Bool {
        let own = ClusterIdentity(caFingerprint: await UnboundFacts(facts).authority(for: target)?.fingerprint)
        return (try? backup.requireIdentity(of: facts.cluster.id, own)) != nil
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        guard let backup = try Self.source(for: context.target.name, context.service((any RestoreOutlook).self)) else {
            return StepNote()
        }
        guard await isOfThisCluster(backup, context.facts, context.target) else {
            return StepNote("backup \(backup.id) has another CA, and was not used")
        }
        let paths = damaged(try await context.facts.certificates(on: context.target.name))
        let saved = try await saved(in: backup, context.facts, context.target)
        let files = paths.reduce(into: [String: String]()) { $0[$1] = saved?.text(of: $1) }
        try await context.stage(files.filter { !$0.value.isEmpty })
        try await context.output(of: RemoteCommand(Script.putStagedFiles, [context.changeName]))
        return StepNote()
    }
}

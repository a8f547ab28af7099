import BackupStore
import ClusterModel
import RunEngine

/// `encryption.restore-keys`: lets an API server read a backup from before a rotation of the encryption key.
struct RestoreEncryptionKeys: RepeatableStep {
    static let kind = "encryption.restore-keys"
    static let summary = "Add the encryption keys of a backup to a master, for reading"
    static let stepClass = StepClass.idempotent

    @Parameter("the id of the backup") var backup: String
    @Parameter("the age identity file on the controller, for an encrypted backup") var identity = ""

    func facts(on target: StepTarget) -> [FactRequest] {
        [FactRequest(EncryptionConfiguration.fact(target.cluster.paths), on: target.name)]
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard var own = try await EncryptionConfiguration.of(target.name, facts) else {
            return .noop("its API server has no keys")
        }
        guard let saved = try await saved(at: own.path, facts),
            !Self.keys(in: saved).isSubset(of: Self.keys(in: own.text))
        else {
            return .noop("the backup has no key that it lacks")
        }
        // A file that cannot be edited is refused now, and not halfway through the restore.
        try own.read(with: EncryptionConfiguration(path: own.path, text: saved).providers)
        guard Self.keys(in: saved).isSubset(of: Self.keys(in: own.text)) else {
            throw OperatorMessage.refusal(
                "\(own.path) lacks keys of the backup, and is in a style that Rollbook does not edit",
                next: "add them by hand; the backup's hosts/ has the file"
            )
        }
        return .change([
            PlannedChange("add the backup's encryption keys that are missing to \(own.path), for reading only")
        ])
    }

    /// The file as the first master of the backup had it.
    private func saved(at path: String, _ facts: any FactReader) async throws -> String? {
        let manifest = try facts.view((any RestoreOutlook).self).backup(backup).manifest
        guard let archive = manifest.archives.first(where: { $0.kind == .master && $0.file(at: path) != nil }) else {
            return nil
        }
        return try await facts.files(of: archive, in: manifest.id, identity: identity).text(of: path)
    }

    static func keys(in text: String) -> Set<Substring> {
        Set(text.matches(of: /secret"?\s*:\s*["']?([A-Za-z0-9+\/=]+)/).map(\.1))
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        var own = try await EncryptionConfiguration.required(of: context.target.name, context.facts)
        guard let text = try await saved(at: own.path, context.facts) else {
            return StepNote(
                "the backup has no \(own.path); if Secrets cannot be read, add the keys of a backup of that time"
            )
        }
        try own.read(with: EncryptionConfiguration(path: own.path, text: text).providers)
        try await context.output(of: RemoteCommand(Script.unpackFiles), input: FileTexts.packed([own.path: own.text]))
        return StepNote()
    }
}

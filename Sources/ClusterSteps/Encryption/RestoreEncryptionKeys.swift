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
        guard let own = try await EncryptionConfiguration.of(target.name, facts), own.text.contains("name: rollbook-")
        else {
            return .noop("encryption-rotate has removed no key")
        }
        return .change([
            PlannedChange("add the backup's encryption keys that are missing to \(own.path), for reading only")
        ])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        var own = try await EncryptionConfiguration.required(of: context.target.name, context.facts)
        let source = try context.service((any RestoreSource).self)
        for master in context.cluster.hosts(in: .master) {
            let files = try await source.files(
                [own.path],
                of: master.name,
                in: .input(backup),
                identity: identity.isEmpty ? nil : identity,
                context.time
            )
            guard let text = files[own.path] else { continue }
            try own.read(with: EncryptionConfiguration(path: own.path, text: text).providers)
            try await context.output(
                of: RemoteCommand(Script.unpackFiles),
                input: FileTexts.packed([own.path: own.text])
            )
            return StepNote()
        }
        return StepNote(
            "the backup has no \(own.path); if Secrets cannot be read, add the keys of a backup of that time"
        )
    }
}

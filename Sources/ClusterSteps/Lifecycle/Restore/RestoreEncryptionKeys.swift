import ClusterModel
import RunEngine

/// `encryption.restore-keys`: lets a master's API server read every object of a backup, however that is encrypted.
struct RestoreEncryptionKeys: RepeatableStep {
    static let kind = "encryption.restore-keys"
    static let summary = "Add the encryption keys that a backup needs to a master, for reading"
    static let stepClass = StepClass.idempotent

    @Parameter("the id of the backup") var backup: String
    @Parameter("the age identity file on the admin machine, for an encrypted backup") var identity = ""
    @Parameter("true: the master gets the manifests from before an upgrade back") var rollback = false

    /// rewrite-encrypted.sh says why this is an empty patch.
    ///
    /// Without `identity`, an object that is left in plain text is unreadable.
    private static func encryptAgain(_ resources: [StoredResource]) -> String {
        let names = resources.map(\.fullName).joined(separator: ",")
        return "kubectl get \(names) -A -o json | kubectl patch -f - --type=merge -p '{}'; "
            + "remove identity only if that ends without an error"
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        [FactRequest(EncryptionConfiguration.fact(target.cluster.paths), on: target.name)]
    }

    private func encryption(_ facts: any FactReader, _ target: StepTarget) async throws -> EncryptionSinceBackup {
        try await ChangesSinceBackup(backup, identity: identity, for: rollback ? .rolledBack : .present, facts, target)
            .encryption(on: target.name)
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let found = try await encryption(facts, target)
        guard let path = found.configuration?.path, !found.added.isEmpty else {
            return found.warnings.isEmpty
                ? .noop("its API server can read all that the backup has")
                : .warning(found.warnings.joined(separator: "; "))
        }
        let addition = PlannedChange(
            "add \(found.added.map(\.description).listed) to \(path), for reading only",
            diff: found.warnings.map { "- " + $0 }
        )
        guard !found.inPlainText.isEmpty else { return .change([addition]) }
        let advice = Self.encryptAgain(found.inPlainText)
        // The plan has the advice too, because a resume finds nothing to add, and prints no note.
        return .change([addition, PlannedChange("afterwards, to encrypt those objects: \(advice)")])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let found = try await encryption(context.facts, context.target)
        guard let file = found.configuration, !found.added.isEmpty else { return StepNote() }
        try await context.output(of: RemoteCommand(Script.unpackFiles), input: FileTexts.packed([file.path: file.text]))
        guard !found.inPlainText.isEmpty else { return StepNote() }
        let advice = Self.encryptAgain(found.inPlainText)
        return StepNote(
            "the backup has objects in plain text, so \(file.path) has identity again. To encrypt them: \(advice)"
        )
    }
}

import ClusterModel
import RunEngine

/// `encryption.rewrite`: writes every encrypted object again, so that it is stored with the key that API servers write with now.
struct RewriteEncrypted: RepeatableStep {
    static let kind = "encryption.rewrite"
    static let summary = "Write all encrypted objects again, with the current key"
    static let stepClass = StepClass.guarded

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let resources = try await EncryptionConfiguration.required(of: target.name, facts).resources
        return .change([
            PlannedChange(
                "write all \(resources.listed) again, unchanged",
                commands: ["kubectl get … | kubectl patch -f - --type=merge -p '{}'"]
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let resources = try await EncryptionConfiguration.required(of: context.target.name, context.facts).resources
        let api = KubernetesAPI(on: try context.target.requiredHost, in: context.cluster)
        try await context.guarded(
            api.command(Script.rewriteEncrypted, with: resources, limit: .minutes(120)),
            deadline: .minutes(240)
        )
        return StepNote()
    }
}

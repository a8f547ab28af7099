import ClusterModel
import RunEngine

/// `kubeadm.settings`: writes settings to the ConfigMap `kubeadm-config`, so that upgrades and new masters keep them.
struct RecordSettings: RepeatableStep {
    static let kind = "kubeadm.settings"
    static let summary = "Write a file of settings to kubeadm-config"
    static let stepClass = StepClass.idempotent

    @Parameter("the file of settings on the controller") var file: String
    /// Filled in when the plan is made.
    var settings: ControlPlaneSettings?

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        try ApplySettings.completed(parameters, at: location, views)
    }

    private func applied(to text: String) throws -> String {
        try (settings?.parts ?? []).reduce(text) { try $1.applied(toConfiguration: $0) }
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let old = try await ConfigMapText.kubeadm(.chosen(facts)).read(facts)
        guard !old.isEmpty else { throw OperatorMessage.refusal("there is no ConfigMap kubeadm-config") }
        let changes = FileTexts.changes(from: ["kubeadm-config": old], to: ["kubeadm-config": try applied(to: old)])
        return changes.isEmpty ? .noop("kubeadm-config has these settings") : .change(changes)
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        try await ConfigMapText.kubeadm(.chosen(context.facts)).update(in: context, applied)
        return StepNote()
    }
}

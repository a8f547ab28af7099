import ClusterModel
import RunEngine

/// `kubeadm.kubelet-settings`: writes the kubelet's settings to the ConfigMap `kubelet-config`, so that upgrades and new nodes keep them.
struct RecordKubelet: RepeatableStep {
    static let kind = "kubeadm.kubelet-settings"
    static let summary = "Write the kubelet's section of a settings file to kubelet-config"
    static let stepClass = StepClass.idempotent

    @Parameter("the settings file on the admin machine") var file: String
    /// Filled in when the plan is made.
    var change: ConfigurationChange?

    var hasNothingToApply: Bool { change == nil }

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        try ConfigurationChange.completing(parameters, for: .kubelet, at: location, views)
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard let change else { return .noop("the file has no settings for kubelets") }
        let api = try await KubernetesAPI.chosen(facts)
        let old = try await ConfigMapText.kubelet(api).read(facts)
        guard !old.isEmpty else { throw OperatorMessage.refusal("there is no ConfigMap kubelet-config") }
        guard try change.applied(to: old) != old else { return .noop("kubelet-config has these settings") }
        try await change.requireKnownKeys(on: api.master.name, facts)
        return .change([PlannedChange("change kubelet-config", diff: try change.diff(from: old))])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        guard let change else { return StepNote() }
        try await ConfigMapText.kubelet(.chosen(context.facts)).update(in: context) { try change.applied(to: $0) }
        return StepNote()
    }
}

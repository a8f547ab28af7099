import ClusterModel
import RunEngine

/// `kubeadm.settings`: writes settings to the ConfigMap `kubeadm-config`, so that upgrades and new masters keep them.
struct RecordSettings: RepeatableStep {
    static let kind = "kubeadm.settings"
    static let summary = "Write a settings file, or the settings made by hand, to kubeadm-config"
    static let stepClass = StepClass.idempotent

    @Parameter("the settings file on the admin machine") var file = ""
    @Parameter("true: also write the flags and volumes that all masters got by hand") var adopt = false
    /// Filled in when the plan is made.
    var settings: ControlPlaneSettings?

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        let step = try Self(parameters: parameters)
        guard step.adopt || !step.file.isEmpty else {
            throw OperatorMessage(
                .usage,
                at: "file",
                "the runbook needs this input",
                next: "--settings FILE, or --adopt"
            )
        }
        return try ControlPlaneSettings.completing(parameters, at: location, views)
    }

    /// The settings that were made by hand; nil unless `adopt` is set.
    ///
    /// All masters count, also those that the plan leaves out: they share the ConfigMap.
    private func handMade(_ facts: any FactReader) async throws -> HandMadeSettings? {
        guard adopt else { return nil }
        let found = try await HandMadeSettings(
            on: facts.cluster.hosts(in: .master),
            withKubelets: false,
            UnboundFacts(facts)
        )
        // One master is enough: the others may be dead, and waiting for their replacement.
        guard found.compared.allSatisfy(\.live.pods.isEmpty) else { return found }
        let reason = found.unchecked.first.map { "\($0.host): \($0.reason)" } ?? "no master has a manifest"
        throw OperatorMessage.refusal("the settings cannot be compared: \(reason)")
    }

    /// The file comes last, so it wins.
    private func applied(_ handMade: HandMadeSettings?, to text: String) throws -> String {
        try ((handMade?.adoptions ?? []) + (settings?.parts ?? [])).reduce(text) { try $1.applied(toConfiguration: $0) }
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let old = try await ConfigMapText.kubeadm(.chosen(facts)).read(facts)
        guard !old.isEmpty else { throw OperatorMessage.refusal("there is no ConfigMap kubeadm-config") }
        let found = try await handMade(facts)
        let changes = FileTexts.changes(
            from: ["kubeadm-config": old],
            to: ["kubeadm-config": try applied(found, to: old)]
        )
        let remainder = found?.remainder ?? []
        guard changes.isEmpty else { return .change(changes + remainder.map { PlannedChange($0) }) }
        guard !remainder.isEmpty else { return .noop("kubeadm-config has these settings") }
        return .warning(remainder.joined(separator: "; "), next: Self.patchAdvice)
    }

    private static let patchAdvice = "keep that in a kubeadm patch: Docs/Settings.md#settings-made-by-hand"

    func perform(_ context: StepContext) async throws -> StepNote {
        let before = try await handMade(context.facts)
        try await ConfigMapText.kubeadm(.chosen(context.facts)).update(in: context) { try applied(before, to: $0) }
        // kubeadm itself shows whether it now writes what was adopted.
        guard let before, let after = try await handMade(context.freshFacts()) else { return StepNote() }
        let adopted = before.losses.filter { before.adoption(of: $0.loss) != nil }.map(\.loss.setting.name)
        if let (loss, hosts) = after.losses.first(where: { adopted.contains($0.loss.setting.name) }) {
            throw OperatorMessage(
                .stepFailed,
                "\(hosts.inBrief): \(loss.text), although kubeadm-config has it",
                next: Self.patchAdvice
            )
        }
        return StepNote(after.remainder.isEmpty ? nil : after.remainder.joined(separator: "; "))
    }
}

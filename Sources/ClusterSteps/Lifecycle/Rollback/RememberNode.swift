import ClusterModel
import RunEngine

/// `upgrade.remember`: saves on a node what an upgrade will change there, under the id of the run and its backup.
struct RememberNode: RepeatableStep {
    static let kind = "upgrade.remember"
    static let summary = "Keep a node's manifests, kubelet files and package versions for a rollback"
    static let stepClass = StepClass.idempotent
    /// The step only copies files, and changes nothing that runs on the host.
    var traits: StepTraits { StepTraits(Self.stepClass, changesHost: false) }

    @Parameter("a run that is being rolled back: from then on, it and later ones cannot be resumed") var rollingBack =
        ""

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        var changes = [PlannedChange("keep its manifests, kubelet files and package versions for a rollback")]
        if !rollingBack.isEmpty {
            changes.append(
                PlannedChange("mark run \(rollingBack) and later upgrades as rolled back: they cannot be resumed")
            )
        }
        return .change(changes)
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        try await context.output(
            of: RemoteCommand(Script.rememberNode, [context.cluster.paths.kubernetes, context.run.text, rollingBack])
        )
        return StepNote()
    }
}

import ClusterModel
import RunEngine

/// `upgrade.remember`: keeps on a node what an upgrade changes there, under the id of the run, which is also that of its backup.
struct RememberNode: RepeatableStep {
    static let kind = "upgrade.remember"
    static let summary = "Keep a node's manifests, kubelet files and package versions for a rollback"
    static let stepClass = StepClass.idempotent
    /// It copies: nothing that runs on the host is another afterwards.
    var traits: StepTraits { StepTraits(Self.stepClass, changesHost: false) }

    @Parameter("a run that is being rolled back: from then on, it and later ones cannot be resumed") var rollingBack =
        ""

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        var changes = [PlannedChange("keep its manifests, kubelet files and package versions for the way back")]
        if !rollingBack.isEmpty {
            changes.append(
                PlannedChange("mark run \(rollingBack) and later upgrades as rolled back: they cannot go on")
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

import ClusterModel
import RunEngine

/// `controlplane.revert`: replaces a master's parked manifests with the manifests from before an upgrade.
///
/// Use this step only together with a restore of etcd, because older binaries cannot read what newer ones have written. Undoing
/// the step requires that `upgrade.remember` ran on the master earlier in the same run.
struct RevertControlPlane: RepeatableStep {
    static let kind = "controlplane.revert"
    static let summary = "Replace a master's parked manifests with those from before an upgrade"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.undoable

    @Parameter("the backup of the upgrade, which has the id of its run") var backup: String

    func facts(on target: StepTarget) -> [FactRequest] {
        [FactRequest(RememberedNode(before: backup, target.cluster.paths), on: target.name)]
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let version = try await facts.controlPlaneVersion(before: backup, for: target)
        let record = try await facts.read(RememberedNode(before: backup, facts.cluster.paths), on: target.name)
        if let missing = record.manifests.first(where: { $0.presentImage == nil }) {
            let kubernetes = facts.cluster.paths.kubernetes
            throw OperatorMessage.refusal(
                "the manifest of \(missing.component) is missing, as when kubeadm is interrupted between two renames",
                next:
                    "on \(target.name): cp $(ls -d \(kubernetes)/tmp/kubeadm-backup-manifests-*/\(missing.component).yaml | tail -n 1) "
                    + "\(kubernetes)/manifests/"
            )
        }
        let changed = record.manifests.filter(\.differs)
        guard !changed.isEmpty else { return .warning("its control plane stays at \(version), as before that run") }
        let images = changed.filter { $0.image != $0.presentImage }
        return .change([
            PlannedChange(
                "put back the manifests of \(version): \(changed.map(\.component).listed)",
                diff: images.flatMap { ["- image: \($0.presentImage ?? "")", "+ image: \($0.image)"] }
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        try await revert(to: backup, context)
        return StepNote()
    }

    func undo(_ output: StepNote, _ context: StepContext) async throws {
        try await revert(to: context.run.text, context)
    }

    private func revert(to run: String, _ context: StepContext) async throws {
        let command = RemoteCommand(Script.revertManifests, [context.cluster.paths.kubernetes, run])
        try await context.guarded(command, deadline: .minutes(1))
    }
}

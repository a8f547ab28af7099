import BackupStore
import ClusterModel
import RunEngine

/// The backup that a step works on. A run can make several, each from its `backup.open` up to the next one.
extension StepContext {
    var backupID: BackupID {
        get throws { try backupOutputs(of: OpenBackup.self).first?.output.id ?? BackupID(run) }
    }

    /// The backup that is being made, with everything that earlier steps sealed.
    func stagedBackup() async throws -> StagedBackup {
        try await service(BackupWorkspace.self).backup(try backupID, sealed: try sealedFiles())
    }

    /// Why no older backup may be removed for this one, here or elsewhere; nil if retention applies.
    var reasonToKeepOlderBackups: String? {
        get throws {
            // An older backup may be the last readable one.
            if try backupResults(of: VerifyBackup.kind).contains(where: { !$0.succeeded }) {
                return "the new backup did not pass its restore test"
            }
            return try stagesOfBackup.lowerBound > 0 ? "a rollback needs the first backup of this run" : nil
        }
    }

    /// What is known of this backup's steps of these kinds, up to this stage and in plan order.
    func backupResults(of kinds: String...) throws -> [StepResult] {
        let stages = try stagesOfBackup
        return try kinds.flatMap { try results(of: $0) }.filter { stages.contains($0.stage) }
    }

    /// The outputs of this backup's finished steps of a kind.
    func backupOutputs<S: Step>(of step: S.Type) throws -> [(host: HostName, output: S.Output)] {
        try backupResults(of: S.kind).outputs(of: step)
    }

    /// Outputs of the run's finished steps of a kind, up to this stage and in plan order.
    func outputs<S: Step>(of step: S.Type) throws -> [(host: HostName, output: S.Output)] {
        try results(of: S.kind).outputs(of: step)
    }

    private var stagesOfBackup: Range<Int> {
        get throws {
            let laterStarts = try resultsOfAllStages(of: OpenBackup.kind).dropFirst().map(\.stage)
            return (laterStarts.last { $0 <= stage } ?? 0)..<(laterStarts.first { $0 > stage } ?? .max)
        }
    }

    /// Includes the files of later stages, so that a resumed stage does not mistake them for leftovers.
    private func sealedFiles() throws -> [StoredFile] {
        let stages = try stagesOfBackup
        func outputs<S: Step>(of step: S.Type) throws -> [S.Output] {
            try resultsOfAllStages(of: S.kind).filter { stages.contains($0.stage) }.outputs(of: step).map(\.output)
        }
        return try outputs(of: SaveEtcdSnapshot.self).map(\.file) + outputs(of: CollectFiles.self).map(\.archive.file)
            + outputs(of: CollectResources.self).map(\.archive.file)
    }
}

extension [StepResult] {
    fileprivate func outputs<S: Step>(of step: S.Type) throws -> [(host: HostName, output: S.Output)] {
        try filter { $0.succeeded && !$0.wasSkipped }.map { ($0.host, try $0.output.decode(S.Output.self)) }
    }
}

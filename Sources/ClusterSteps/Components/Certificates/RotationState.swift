import ClusterModel
import RunEngine

/// The last phase that a node has completed; nil outside a rotation.
struct RotationState: ChangingFact {
    static let name = "ca.rotation"

    let command: RemoteCommand

    init(_ paths: ClusterPaths) { command = RemoteCommand(Script.rotationState, [paths.pki]) }

    func parse(_ answer: ProbeBatch.Answer) throws -> RotationPhase? {
        RotationPhase(rawValue: try SectionedOutput(complete: answer).line("phase"))
    }
}

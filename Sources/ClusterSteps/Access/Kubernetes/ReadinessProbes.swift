import ClusterModel
import RunEngine

/// The components of a master that pass their readiness probes now.
struct ReadinessProbes: ChangingFact {
    static let name = "controlplane.readiness"

    let command: RemoteCommand

    /// Each probe is `COMPONENT=URL`.
    init(_ probes: [String]) { command = RemoteCommand(Script.readinessProbes, probes) }

    func parse(_ answer: ProbeBatch.Answer) throws -> [String] {
        try KubernetesRows(answer).about("passes", columns: 1).map { $0[0] }.sorted()
    }
}

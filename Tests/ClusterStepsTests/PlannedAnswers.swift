import ClusterModel
import RemoteShell
import RunEngine
import Synchronization
import TestSupport

@testable import ClusterSteps

extension EngineTrial {
    /// Hundreds of tests have the same few clusters, and making a host's answers takes longer than most of them.
    private static let plannedAnswers = Mutex<[Cluster: [HostName: [RemoteCommand: CommandResult]]]>([:])

    /// Lets a host answer all facts as one does that is in order.
    func answerAsPlanned(_ host: ClusterModel.Host) {
        let answers = Self.plannedAnswers.withLock { $0[cluster]?[host.name] } ?? makeAnswers(of: host)
        Self.plannedAnswers.withLock { $0[cluster, default: [:]][host.name] = answers }
        hosts[host.name.text].answers.merge(answers) { _, planned in planned }
    }

    private func makeAnswers(of host: ClusterModel.Host) -> [RemoteCommand: CommandResult] {
        let kubernetes = SimulatedKubernetes(cluster, time: TestTime())
        var answers: [RemoteCommand: CommandResult] = [:]
        for fact in StepCatalogue.facts(about: host, in: cluster) {
            let planned = Fixtures.planned(type(of: fact).name, about: host, in: cluster, kubernetes)
            guard !planned.output.isEmpty else { continue }
            answers[fact.command] = CommandResult(
                exitCode: planned.exitCode,
                output: CapturedBytes(planned.output),
                errorOutput: CapturedBytes(planned.errorOutput)
            )
        }
        return answers
    }
}

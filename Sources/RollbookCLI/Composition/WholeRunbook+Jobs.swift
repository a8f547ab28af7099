import ClusterSteps
import RunEngine

extension WholeRunbook {
    /// Whether a job may make up for a missed start, which happens whenever the admin machine boots.
    ///
    /// A backup may prepare its hosts, as long as they stay in service. Any other runbook must leave its hosts alone.
    func mayStartAtAnyHour(as report: Runbook.Report) -> Bool {
        guard !comparesHealth else { return false }
        let registry = StepRegistry.shipped
        return stages.filter { $0.selector != "controller" }.flatMap(\.steps).allSatisfy { call in
            // A step whose parameters are only known in a plan might do anything.
            guard let traits = try? registry.step(call.kind, call.parameters).traits else { return false }
            return report == .backup ? !traits.isDisruptive : !traits.changesHost
        }
    }
}

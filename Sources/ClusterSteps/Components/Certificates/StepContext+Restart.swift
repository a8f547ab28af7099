import ClusterModel
import RunEngine

extension StepContext {
    /// Restarts static pods of the step's master one by one, each after the previous one works.
    ///
    /// The other static pods that mount their files are restarted afterwards.
    func restart(_ components: [String], state: String? = nil) async throws {
        for component in components {
            progress("restarts \(component)")
            let restart = StaticPodRestart.command(component, in: cluster.paths.kubernetes)
            let outcome = try await guarded(restart, part: component, deadline: StaticPodRestart.timeout, state: state)
            guard StaticPodRestart.Result(printed: outcome.text) == .restarted else { continue }
            if component == "etcd" { _ = try await StartEtcd.waitForLeader(self) }
            if component == "kube-apiserver" { try await proveAPIServer(of: target.requiredHost, within: .minutes(5)) }
        }
        if !components.isEmpty { try await restartReaders() }
    }
}

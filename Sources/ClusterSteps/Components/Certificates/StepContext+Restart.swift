import ClusterModel
import RunEngine

extension StepContext {
    /// Restarts static pods of the step's master one by one, each after the previous one works.
    ///
    /// The other static pods that mount their files are restarted afterwards.
    func restart(_ components: [String], state: String? = nil) async throws {
        var restarted: [String] = []
        for component in components {
            // A component without a manifest runs elsewhere, like an external etcd.
            let manifest = FileDigests(["\(cluster.paths.kubernetes)/manifests/\(component).yaml"])
            guard try await !freshFacts().read(manifest, on: target.name).isEmpty else { continue }
            progress("restarting \(component)")
            let restart = StaticPodRestart.command(component, in: cluster.paths.kubernetes)
            try await guarded(restart, part: component, deadline: StaticPodRestart.timeout, state: state)
            restarted.append(component)
            if component == "etcd" { _ = try await StartEtcd.waitForLeader(self) }
            if component == "kube-apiserver" { try await proveAPIServer(of: target.requiredHost, within: .minutes(5)) }
        }
        if !components.isEmpty { try await restartReaders() }
        try await LeaderTest(of: restarted).runIfDue(self)
    }
}

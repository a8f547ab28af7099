import ClusterModel
import RunEngine

extension StepContext {
    /// Replaces files of a master, and restarts the components whose manifests are among them.
    ///
    /// The master rolls back without the controller. After a rollback it gets its clients again, and the step fails.
    func changeControlPlane(_ files: [String: String], within timeout: Duration) async throws {
        let master = try target.requiredHost
        try await stage(files)
        let change = KubernetesAPI(on: master, in: cluster).command(
            Script.changeControlPlane,
            with: [changeName, String(timeout.components.seconds)],
            limit: .seconds(3)
        )
        let outcome = try await guardedOutcome(change, deadline: (timeout + .minutes(2)) * 4) { $0.isEmpty ? nil : $0 }
        guard outcome.exitCode != 0 else {
            // The copies may hold keys.
            try await output(of: RemoteCommand(Script.discardStagedFiles, [changeName]))
            return try await proveAPIServer(of: master, within: .minutes(2))
        }
        let serves = (try? await proveAPIServer(of: master, within: .minutes(2))) != nil
        if serves { _ = try await BalancerRelease.release(.api, heldBy: run.text, on: [], self) }
        throw OperatorMessage(
            .stepFailed,
            outcome.reason,
            state: serves
                ? "It serves again; masters after it were not touched"
                : "It does not serve, and stays out of the load balancers",
            next: "rollbook abandon \(run), fix the cause, and run it again"
        )
    }
}

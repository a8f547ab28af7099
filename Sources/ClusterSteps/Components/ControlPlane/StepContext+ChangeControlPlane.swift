import ClusterModel
import RunEngine

extension StepContext {
    /// Replaces files of a master, and restarts the components whose manifests are among them.
    ///
    /// The master can roll back without the admin machine. After a rollback it gets clients again, and the step fails. Otherwise the
    /// old files stay on the master, until `discardOldFiles` or for 90 days.
    func changeControlPlane(_ files: [String: String], within timeout: Duration) async throws {
        let master = try target.requiredHost
        // No change here touches a probe, so every attempt sends the same URLs.
        let probes = try await facts.read(NodeSettings(cluster.paths), on: master.name).probes(\.liveness, on: master)
        try await stage(files)
        let change = KubernetesAPI(on: master, in: cluster).command(
            Script.changeControlPlane,
            with: [changeName, String(timeout.components.seconds)] + probes,
            limit: .seconds(3)
        )
        let outcome = try await guardedOutcome(change, deadline: (timeout + .minutes(2)) * 5) { $0.isEmpty ? nil : $0 }
        guard outcome.ending() == .done else { throw try await failure(of: outcome) }
        try await proveAPIServer(of: master, within: .minutes(2))
    }

    func discardOldFiles() async throws { try await output(of: RemoteCommand(Script.discardStagedFiles, [changeName])) }

    /// Whether this step, in whichever attempt, has changed a component.
    func hasChanged(_ component: ControlPlaneSettings.Component) async throws -> Bool {
        let staged = SavedFiles(changeName).new(component.manifest(in: cluster.paths))
        return try await !freshFacts().read(FileDigests([staged]), on: target.name).isEmpty
    }

    /// The message for a staged change that has failed; a master that has rolled back gets clients again.
    func failure(of outcome: OperationOutcome) async throws -> OperatorMessage {
        guard outcome.ending() == .rolledBack else {
            // The engine advises a retry. A new run would find the new files, and so have nothing to do and nothing to test.
            return OperatorMessage(
                .stepFailed,
                outcome.reason,
                state:
                    "The master stays out of the load balancers. It may have its new files, untested; "
                    + "the old ones are then in \(SavedFiles(changeName).old("/"))"
            )
        }
        let serves = (try? await proveAPIServer(of: target.requiredHost, within: .minutes(2))) != nil
        if serves { _ = try await BalancerRelease.release(.api, heldBy: run.text, on: [], self) }
        return OperatorMessage(
            .stepFailed,
            outcome.reason,
            state: serves
                ? "It serves again; later masters were not changed"
                : "It does not serve, and stays out of the load balancers",
            next: "fix the cause, and run it again"
        ).continued(by: .abandon)
    }
}

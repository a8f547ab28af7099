import ClusterModel
import RunEngine

extension StepContext {
    /// Replaces files of a master, and restarts the components whose manifests are among them.
    ///
    /// The master rolls back without the controller. After a rollback it gets its clients again, and the step fails. Otherwise the
    /// old files stay on the master, until `discardOldFiles` or for 90 days.
    func changeControlPlane(_ files: [String: String], within timeout: Duration) async throws {
        let master = try target.requiredHost
        // No change here touches a probe, so every attempt sends the same.
        let pods = try await facts.read(NodeSettings(cluster.paths), on: master.name).pods
        let probes = pods.compactMap { program, settings in settings.liveness.map { "\(program)=\($0.url(on: master))" }
        }
        try await stage(files)
        let change = KubernetesAPI(on: master, in: cluster).command(
            Script.changeControlPlane,
            with: [changeName, String(timeout.components.seconds)] + probes.sorted(),
            limit: .seconds(3)
        )
        let outcome = try await guardedOutcome(change, deadline: (timeout + .minutes(2)) * 5) { $0.isEmpty ? nil : $0 }
        guard outcome.exitCode == 0 else { throw try await failure(afterRollback: outcome.reason) }
        try await proveAPIServer(of: master, within: .minutes(2))
    }

    func discardOldFiles() async throws { try await output(of: RemoteCommand(Script.discardStagedFiles, [changeName])) }

    /// Whether this step, in whichever attempt, has changed a component.
    func hasChanged(_ component: ControlPlaneSettings.Component) async throws -> Bool {
        let staged = "/var/lib/rollbook-host/changes/\(changeName)/new\(component.manifest(in: cluster.paths))"
        return try await !freshFacts().read(FileDigests([staged]), on: target.name).isEmpty
    }

    /// Has this master's changed controller manager lead, and rolls the change back if it does not survive that.
    ///
    /// A standby starts no controller, so a wrong flag of one shows only in the leader. The others are paused until their lease has
    /// run out; writing to the lease instead would leave two leaders at work for some seconds.
    ///
    /// - Returns: a note if it was not proven, because a master that the plan leaves out, and that is not paused, may have led.
    func proveControllerManager(within timeout: Duration) async throws -> String? {
        let areAllPaused = target.otherMasters.count == cluster.hosts(in: .master).count - 1
        let seconds = timeout.components.seconds
        func tellOthers(_ arguments: [String]) async throws {
            let command = RemoteCommand(Script.pauseControllerManager, [cluster.paths.kubernetes] + arguments)
            for other in target.otherMasters { try await output(of: command, on: other) }
        }
        try await tellOthers(["pause", String(seconds + 30)])
        let proof = KubernetesAPI(on: try target.requiredHost, in: cluster).command(
            Script.leadOrRollBack,
            with: [changeName, String(seconds), areAllPaused ? "must" : "may"],
            limit: .seconds(3)
        )
        let outcome = try await guardedOutcome(proof, part: "lead", deadline: timeout + .minutes(10)) {
            $0.isEmpty ? nil : $0
        }
        try await tellOthers(["restart"])
        switch outcome.exitCode {
        case 0: return nil
        case 3: return "\(target.name): its kube-controller-manager did not get to lead, so its settings are not proven"
        default: throw try await failure(afterRollback: outcome.reason)
        }
    }

    private func failure(afterRollback reason: String) async throws -> OperatorMessage {
        let serves = (try? await proveAPIServer(of: target.requiredHost, within: .minutes(2))) != nil
        if serves { _ = try await BalancerRelease.release(.api, heldBy: run.text, on: [], self) }
        return OperatorMessage(
            .stepFailed,
            reason,
            state: serves
                ? "It serves again; masters after it were not touched"
                : "It does not serve, and stays out of the load balancers",
            next: "rollbook abandon \(run), fix the cause, and run it again"
        )
    }
}

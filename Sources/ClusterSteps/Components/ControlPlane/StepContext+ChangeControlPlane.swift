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
        guard outcome.ending() == .done else { throw try await failure(of: outcome) }
        try await proveAPIServer(of: master, within: .minutes(2))
    }

    func discardOldFiles() async throws { try await output(of: RemoteCommand(Script.discardStagedFiles, [changeName])) }

    /// Whether this step, in whichever attempt, has changed a component.
    func hasChanged(_ component: ControlPlaneSettings.Component) async throws -> Bool {
        let staged = SavedFiles(changeName).new(component.manifest(in: cluster.paths))
        return try await !freshFacts().read(FileDigests([staged]), on: target.name).isEmpty
    }

    /// Makes this master's changed controller manager the leader, and rolls the change back if it fails as leader.
    ///
    /// A standby starts no controllers, so a wrong controller flag shows only in the leader. The others are paused until their lease has
    /// expired; writing to the lease instead would leave two active leaders for some seconds.
    ///
    /// - Returns: a note if the change was not verified, because a master outside the plan was not paused and may have kept the lease.
    func proveControllerManager(within timeout: Duration) async throws -> String? {
        let areAllPaused = target.otherMasters.count == cluster.hosts(in: .master).count - 1
        let seconds = timeout.components.seconds
        func runOnOthers(_ arguments: [String]) async throws {
            let command = RemoteCommand(Script.pauseControllerManager, [cluster.paths.kubernetes] + arguments)
            for other in target.otherMasters { try await output(of: command, on: other) }
        }
        try await runOnOthers(["pause", String(seconds + 30)])
        let proof = KubernetesAPI(on: try target.requiredHost, in: cluster).command(
            Script.leadOrRollBack,
            with: [changeName, String(seconds), areAllPaused ? "must" : "may"],
            limit: .seconds(3)
        )
        let outcome = try await guardedOutcome(proof, part: "lead", deadline: timeout + .minutes(10)) {
            $0.isEmpty ? nil : $0
        }
        try await runOnOthers(["restart"])
        switch outcome.ending(earlier: [3: .untested]) {
        case .done: return nil
        case .untested:
            return "\(target.name): its kube-controller-manager did not become leader, so its settings are untested"
        default: throw try await failure(of: outcome)
        }
    }

    private func failure(of outcome: OperationOutcome) async throws -> OperatorMessage {
        guard outcome.ending() == .rolledBack else {
            // The engine advises a retry. A new run would find the new files, and so have nothing to do and nothing to test.
            return OperatorMessage(
                .stepFailed,
                outcome.reason,
                state:
                    "The master may have its new files, untested; the old ones are then in \(SavedFiles(changeName).old("/"))"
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
            next: "rollbook abandon \(run), fix the cause, and run it again"
        )
    }
}

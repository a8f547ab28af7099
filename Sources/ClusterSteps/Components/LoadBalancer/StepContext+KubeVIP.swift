import ClusterModel
import RunEngine

extension StepContext {
    /// Waits until one master has kube-vip's VIP, and the API answers there.
    func watchVIP(within timeout: Duration) async throws -> Awaited<Void> {
        try await watch(within: timeout) {
            let facts = freshFacts()
            return await KubeVIPMasters(facts, on: target).obstacleToServing(facts).map { .notYet($0) } ?? .done(())
        }
    }

    /// Waits until the kube-vip of the step's master stays up.
    ///
    /// After several restarts within ten minutes, the kubelet would wait up to five minutes, so it is restarted then.
    func waitForKubeVIP(within timeout: Duration) async throws {
        let fact = KubeVIP(on: try target.requiredHost, in: cluster)
        func problem() async throws -> String? {
            // A kube-vip with a wrong setting runs for a moment.
            for pause in [Duration.zero, .seconds(2)] {
                try await time.sleep(for: pause)
                guard try await freshFacts().read(fact, on: target.name)?.isRunning == true else {
                    return "kube-vip does not run"
                }
            }
            return nil
        }
        let patient: Awaited<Void> = try await watch(within: .seconds(25)) {
            try await problem().map { .notYet($0, next: "") } ?? .done(())
        }
        guard case .notYet = patient else { return }
        try await output(of: RemoteCommand(Script.restartRunningKubelet))
        let log = Diagnosis.log(of: "kube-vip", on: target.name)
        try await wait(
            within: timeout,
            failure: "\(target.name) could not take the VIP",
            next: "\(log); without a log, journalctl -e -u kubelet",
            for: problem
        )
    }
}

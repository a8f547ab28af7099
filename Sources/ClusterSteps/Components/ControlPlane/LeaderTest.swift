import ClusterModel
import RunEngine

/// Makes a master's changed controller manager and scheduler the leaders, before the next master gets the same change.
///
/// A standby starts no controllers and does not read their files, so some mistakes show only in the leader. The others are paused until
/// their lease has expired; writing to the lease instead would leave two active leaders for some seconds.
struct LeaderTest {
    static let candidates = ["kube-controller-manager", "kube-scheduler"]

    private let components: [String]
    private var timeout: Duration
    /// Whether the components may be newer than the API servers of the other masters.
    private let isUpgrade: Bool

    /// Tests those of the changed components that elect a leader.
    init(of changed: [String] = candidates, within timeout: Duration = .minutes(1), isUpgrade: Bool = false) {
        components = Self.candidates.filter(changed.contains)
        self.timeout = timeout
        self.isUpgrade = isUpgrade
    }

    /// What the plan says.
    func changes(on target: StepTarget, _ facts: any FactReader) -> [PlannedChange] {
        guard isWanted(facts), !target.otherMasters.isEmpty else { return [] }
        return [
            PlannedChange(
                "test the first changed \(components.listed) as leader, and pause and restart the others for that"
            )
        ]
    }

    private func isWanted(_ facts: any FactReader) -> Bool {
        !components.isEmpty && !facts.ignored.contains(.leaderTest)
    }

    /// Whether no other master of this stage has finished the same step, and so the test.
    func isDue(in context: StepContext) -> Bool {
        guard isWanted(context.facts), context.target.host?.has(.master) == true else { return false }
        return !context.hostsThatDidTheSame.contains { context.cluster.host(named: $0)?.has(.master) == true }
    }

    /// Runs the test if it is due, for a change that has no rollback.
    func runIfDue(_ context: StepContext) async throws {
        guard isDue(in: context) else { return }
        let untested = try await run(context) { outcome in
            OperatorMessage(
                .stepFailed,
                outcome.reason,
                state: "This master has the change, and stays out of service; later masters were not changed"
            ).continued(by: .resume(or: .ignore(Guess.leaderTest.rawValue, why: "If \(Guess.leaderTest.exception)")))
        }
        if let untested { context.progress(untested) }
    }

    /// Runs the test; if it fails, the master rolls back the files that the step has staged.
    ///
    /// - Returns: a note if the change was not verified, because a master outside the plan was not paused and may have kept a lease.
    func run(
        _ context: StepContext,
        failure: (OperationOutcome) async throws -> OperatorMessage
    ) async throws -> String? {
        guard isWanted(context.facts) else { return nil }
        let master = try context.target.requiredHost
        let elections = try await context.facts.read(LeaderElections(context.cluster.paths), on: master.name)
        if isUpgrade, !context.target.otherMasters.isEmpty, !elections.useOwnAPIServer {
            return
                "\(master.name): its \(components.listed) use other masters' older API servers, so they were not made leaders"
        }
        var patient = self
        patient.timeout += .seconds(elections.leaseSeconds)
        return try await patient.takeLeases(context, failure: failure)
    }

    private func takeLeases(
        _ context: StepContext,
        failure: (OperationOutcome) async throws -> OperatorMessage
    ) async throws -> String? {
        let outcome: OperationOutcome
        do {
            try await signalOthers(["pause", String(timeout.components.seconds + 30)], context)
            outcome = try await lead(context)
        } catch {
            // Their timers would do the same, but until then the cluster may have no leader.
            try? await signalOthers(["restart"], context)
            throw error
        }
        try await signalOthers(["restart"], context)
        switch outcome.ending(earlier: [3: .untested]) {
        case .done: return nil
        case .untested:
            let names = components.joined(separator: " or ")
            return "\(context.target.name): its \(names) did not become leader, so its settings are untested"
        default: throw try await failure(outcome)
        }
    }

    private func signalOthers(_ action: [String], _ context: StepContext) async throws {
        let arguments = [context.cluster.paths.kubernetes, components.joined(separator: " ")] + action
        for other in context.target.otherMasters {
            try await context.output(of: RemoteCommand(Script.pauseCandidates, arguments), on: other)
        }
    }

    private func lead(_ context: StepContext) async throws -> OperationOutcome {
        let areAllPaused = context.target.otherMasters.count == context.cluster.hosts(in: .master).count - 1
        let arguments = [
            String(timeout.components.seconds), areAllPaused ? "must" : "may", components.joined(separator: " "),
        ]
        let command = KubernetesAPI(on: try context.target.requiredHost, in: context.cluster)
            .command(Script.testLeaders, with: [context.changeName] + arguments, limit: .seconds(3))
        return try await context.guardedOutcome(command, part: "lead", deadline: timeout + .minutes(10)) {
            $0.isEmpty ? nil : $0
        }
    }
}

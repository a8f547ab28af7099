import ClusterModel
import RunEngine

/// `controlplane.park`: stops a master's API server, controller manager and scheduler in order.
///
/// All three must stop on every master before etcd's data is replaced, because a running API server would serve its cache and
/// write it back. The step moves their manifests out of the kubelet's folder. On shutdown, an API server waits for its clients'
/// watches, which never end, and for etcd, which may be gone. That adds up to 30 s of outage, so the step kills it after 3 s.
/// Short requests have finished by then, and etcd has every write that it acknowledged.
struct ParkControlPlane: Step {
    static let kind = "controlplane.park"
    static let summary = "Stop a master's API server, controller manager and scheduler"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.undoable

    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, isDisruptive: true, isOutage: true) }

    struct Output: Codable, Sendable {
        let parked: [String]
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        [FactRequest(ControlPlanePods(paths: target.cluster.paths), on: target.name)]
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let found = try await facts.read(ControlPlanePods(paths: facts.cluster.paths), on: target.name)
        if let obstacle = found.obstacle(in: facts.cluster.paths) {
            return found.kubeletRuns ? .blocked(obstacle) : .blockedUntil(kind: ControlPlanePods.repairKind, obstacle)
        }
        if found.placed.isEmpty, found.running.isEmpty { return .noop("none of them runs") }
        return .change([
            PlannedChange(
                "stop \(found.placed.joined(separator: ", ")): move the manifests away and wait until the processes are gone",
                commands: found.placed.map {
                    "mv \(facts.cluster.paths.kubernetes)/manifests/\($0).yaml /var/lib/rollbook-host/parked/"
                } + ["kill the API server if it still runs after 3 s", StaticPodRestart.stopBySignal]
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> Output {
        do { try await run(Script.parkControlPlane, context) } catch let problem as OperatorMessage
            where problem.code == .stepFailed
        {
            // Abandoning a run does not undo a failed step, so restart the components now, or the host would have no API server.
            try await run(Script.startControlPlane, part: "start", context)
            throw OperatorMessage(
                .stepFailed,
                at: problem.place,
                problem.event,
                state: "Its manifests were put back",
                next: problem.next
            )
        }
        let now = try await context.freshFacts().read(
            ControlPlanePods(paths: context.target.cluster.paths),
            on: context.target.name
        )
        return Output(parked: now.parked)
    }

    private func run(_ script: StaticString, part: String = "main", _ context: StepContext) async throws {
        let command = RemoteCommand(script, [context.target.cluster.paths.kubernetes])
        try await context.guarded(command, part: part, deadline: .seconds(180))
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        let now = try await context.freshFacts().read(
            ControlPlanePods(paths: context.target.cluster.paths),
            on: context.target.name
        )
        guard now.placed.isEmpty, now.running.isEmpty else { return .notDone(detail: "some of them still run") }
        return .done(output: Output(parked: now.parked), detail: "none of them runs")
    }

    func undo(_ output: Output, _ context: StepContext) async throws {
        try await run(Script.startControlPlane, part: "start", context)
    }
}

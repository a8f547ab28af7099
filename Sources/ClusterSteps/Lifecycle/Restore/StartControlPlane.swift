import ClusterModel
import RunEngine

/// `controlplane.start`: starts what `controlplane.park` stopped, and waits until it has verified that the API server serves.
struct StartControlPlane: Step {
    static let kind = "controlplane.start"
    static let summary = "Start a master's parked API server, controller manager and scheduler"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.irreversible(
        reason: "clients write to the restored cluster from here on; a rollback would lose those writes"
    )

    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, isOutage: true) }

    /// How long to wait for an API server.
    private static let timeout = Duration.seconds(300)

    struct Output: Codable, Sendable {
        let started: [String]
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        [FactRequest(ControlPlanePods(paths: target.cluster.paths), on: target.name)]
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let found = try await facts.read(ControlPlanePods(paths: facts.cluster.paths), on: target.name)
        guard !found.all.isEmpty else { return .noop("it has no control plane manifests") }
        return .change([
            PlannedChange(
                "start \(found.all.joined(separator: ", ")), and wait until objects can be read and written through the API server",
                commands: found.all.map {
                    "mv /var/lib/rollbook-host/parked/\($0).yaml \(facts.cluster.paths.kubernetes)/manifests/"
                } + [StaticPodRestart.endOfBackOff, StaticPodRestart.startByNewKubelet]
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> Output {
        let before = try await context.facts.read(
            ControlPlanePods(paths: context.target.cluster.paths),
            on: context.target.name
        )
        let command = RemoteCommand(Script.startControlPlane, [context.target.cluster.paths.kubernetes])
        try await context.guarded(command, deadline: .seconds(150))
        if let master = context.target.host, before.all.contains("kube-apiserver") {
            try await context.proveAPIServer(of: master, within: Self.timeout)
        }
        return Output(started: before.all)
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        let pods = ControlPlanePods(paths: context.target.cluster.paths)
        let now = try await context.freshFacts().read(pods, on: context.target.name)
        guard !now.placed.isEmpty || !now.running.isEmpty else { return .notDone(detail: "none of them was started") }
        guard now.parked.isEmpty, let master = context.target.host else {
            return .cannotTell(detail: "some of them were started, and some were not")
        }
        do { try await context.proveAPIServer(of: master, within: Self.timeout) } catch let message as OperatorMessage {
            return .cannotTell(detail: "they were started; \(message.event)")
        }
        return .done(output: Output(started: now.all), detail: "the API server serves")
    }
}

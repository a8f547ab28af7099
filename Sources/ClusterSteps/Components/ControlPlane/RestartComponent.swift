import ClusterModel
import RunEngine

/// `controlplane.restart`: restarts one static pod of a master, for a file that it reads only at its start, such as the audit policy.
struct RestartComponent: Step {
    static let kind = "controlplane.restart"
    static let summary = "Restart a master's API server, controller manager or scheduler"
    static let stepClass = StepClass.guarded
    var traits: StepTraits { StepTraits(Self.stepClass, isDisruptive: true) }

    enum Component: String, ParameterValue, CaseIterable {
        case apiServer = "kube-apiserver", controllerManager = "kube-controller-manager", scheduler = "kube-scheduler"
    }

    @Parameter("the static pod to restart") var component: Component
    @Parameter("how long the API server may take to serve afterwards") var timeout = Duration.minutes(5)

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let pods = try await facts.read(ControlPlanePods(paths: target.cluster.paths), on: target.name)
        guard pods.placed.contains(component.rawValue) else {
            return .blocked(OperatorMessage(.refused, "this master has no manifest for \(component.rawValue)"))
        }
        if let obstacle = pods.obstacle(in: target.cluster.paths) { return .blocked(obstacle) }
        let restart = PlannedChange(
            "restart \(component.rawValue), and wait until the API server serves",
            commands: StaticPodRestart.commands(for: [component.rawValue])
        )
        return .change([restart] + LeaderTest(of: [component.rawValue]).changes(on: target, facts))
    }

    func perform(_ context: StepContext) async throws -> Component {
        guard let master = context.target.host else { throw StepFault("a static pod is on a master") }
        let restart = StaticPodRestart.command(component.rawValue, in: context.target.cluster.paths.kubernetes)
        try await context.guarded(restart, deadline: StaticPodRestart.timeout)
        try await context.proveAPIServer(of: master, within: timeout)
        try await LeaderTest(of: [component.rawValue]).runIfDue(context)
        return component
    }

    func probe(_ context: StepContext) async throws -> Probe<Component> {
        .notDone(detail: "a second restart does no harm")
    }
}

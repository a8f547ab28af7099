import ClusterModel
import RunEngine

/// `runtime.upgrade`: installs the containerd that `runtime.prepare` has fetched, on a drained node.
///
/// The node verifies the upgrade and rolls it back without the admin machine. The configuration file stays unchanged: containerd migrates
/// it at every start, and the old containerd could not read a migrated file.
struct UpgradeRuntime: RepeatableStep {
    static let kind = "runtime.upgrade"
    static let summary = "Upgrade containerd on a drained node, and roll back if it does not run pods"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.irreversible(
        reason: "a node rolls back to its old containerd only when the new one fails"
    )
    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, isDisruptive: true) }

    @Parameter(RuntimeWork.help) var version: String
    @Parameter("how long the node's pods may take to run again") var timeout = Duration.minutes(3)

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        _ = try RuntimeWork.wanted(Self(parameters: parameters).version)
        return parameters
    }

    func facts(on target: StepTarget) -> [FactRequest] { RuntimeWork.facts(on: target.name) }

    /// A patch that comes out during a long run does not make the plan stale: the node gets what was fetched and compared.
    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let work: String
        switch try await RuntimeWork(toward: version, on: target.name, UnboundFacts(facts)) {
        case .none(let decision): return decision
        case .unfinished: work = "finish the interrupted upgrade to containerd \(version)"
        case .route(let route, let found):
            work = "install containerd \(route.stops), in place of \(found.installed?.description ?? "")"
        }
        return .change([
            PlannedChange(
                "stop the kubelet and the pods that a drain leaves; \(work)",
                commands: StaticPodRestart.drain(on: target)
            ),
            PlannedChange(
                "keep its configuration; if the new unit has another limit of open files, keep the old in a drop-in"
            ),
            PlannedChange("start the pods again, and a test pod; roll back to the old containerd if that fails"),
        ])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let command = RemoteCommand(
            Script.switchRuntime,
            [version, String(timeout.components.seconds), context.cluster.paths.kubernetes]
        )
        let outcome = try await context.guardedOutcome(command, deadline: PackageManager.timeout * 2 + timeout * 5) {
            $0.isEmpty ? nil : $0
        }
        guard outcome.ending() == .done else { throw failure(outcome, context) }

        let runtime = try await context.freshFacts().read(ContainerRuntime(), on: context.target.name)
        let running = runtime.sockets.first { $0.kind == .containerd }?.version
        guard let running, try RuntimeWork.wanted(version).admits(running) else {
            throw OperatorMessage(
                .stepFailed,
                "the node runs containerd \(running?.description ?? "of an unknown version"), not \(version)",
                next: "plan again"
            ).continued(by: .abandon)
        }
        return StepNote()
    }

    private func failure(_ outcome: OperationOutcome, _ context: StepContext) -> OperatorMessage {
        let log = Diagnosis.journal(of: "containerd", on: context.target.name)
        let ending = outcome.ending(earlier: [2: .unchanged, 3: .rolledBack])
        guard ending == .unchanged || ending == .rolledBack else {
            return OperatorMessage(
                .stepFailed,
                outcome.reason,
                state: "The node is out of service, and its old packages are in /var/lib/rollbook-host/runtime/old",
                next: log
            ).continued(by: .resume())
        }
        return OperatorMessage(
            .stepFailed,
            outcome.reason,
            state: "It has its old containerd, and is still drained"
        ).continued(by: .resume(or: .abandon(why: "To return it to service")))
    }
}

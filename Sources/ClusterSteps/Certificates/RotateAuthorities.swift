import ClusterModel
import RunEngine

/// `ca.rotate`: takes a node through one phase of a rotation of the authorities of Kubernetes, the front proxy and etcd.
///
/// The phase is noted on the node, beside the certificates. So backups include it, and any controller can continue days later.
struct RotateAuthorities: RepeatableStep, ConsequentialStep {
    static let kind = "ca.rotate"
    static let summary = "Take a node through one phase of a CA rotation"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.irreversible(reason: "a CA rotation only goes forward; run the same runbook again")

    @Parameter("the phase; they run in this order") var phase: RotationPhase

    var notice: String? { phase == .serve ? "kubeconfigs and pods that know only the old CA stop working" : nil }

    func facts(on target: StepTarget) -> [FactRequest] {
        [FactRequest(RotationState(target.cluster.paths), on: target.name)]
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let done = try await facts.read(RotationState(facts.cluster.paths), on: target.name)
        guard done.map({ $0 < phase }) ?? (phase <= .issue) else { return .noop("it is past this phase") }
        if phase == .create {
            let state = try await facts.certificates(on: target.name)
            try state.requireKeys(of: state.authorities.map(\.name))
        }
        let restarts =
            (try target.requiredHost.has(.master) ? components : []) + (components.isEmpty ? [] : ["kubelet"])
        let action =
            switch phase {
            case .create: "store new authorities, valid for ten years; nothing uses them yet"
            case .accept: "trust the new authorities beside the old ones"
            case .issue: "use certificates of the new authorities; API servers keep serving their old ones"
            case .serve:
                "serve a certificate of the new authority: clients that know only the old one FAIL from here on"
            case .drop: "stop trusting the old authorities"
            case .clear: "delete what is left of the rotation, including old keys"
            }
        return .change([PlannedChange(action + (restarts.isEmpty ? "" : "; restart \(restarts.listed)"))])
    }

    /// Those that must restart: etcd loads new certificates while it runs, but not new authorities.
    ///
    /// An API server would load its client certificate too, but fail the `kubectl logs` that makes it notice.
    private var components: [String] {
        switch phase {
        case .accept, .drop: StaticPodRestart.components
        case .issue: StaticPodRestart.components.filter { $0 != "etcd" }
        case .create, .serve, .clear: []
        }
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let paths = context.cluster.paths
        if try context.target.requiredHost.has(.master) {
            try await prepare(context)
            try await context.guarded(paths.command(Script.rotateAuthorities, [phase.rawValue]), deadline: .minutes(3))
            try await context.restart(components)
        }
        if !components.isEmpty {
            try await require(phase, of: context.target.signer, context)
            try await context.updateKubelet(issuing: phase == .issue)
        }
        try await context.guarded(
            RemoteCommand(Script.rotationNote, [paths.pki, phase.rawValue]),
            part: "note",
            deadline: .minutes(1)
        )
        return StepNote(
            phase == .issue
                ? "old and new authorities are both trusted; rollbook plan ca-rotate-finish lists who must follow" : nil
        )
    }

    private func prepare(_ context: StepContext) async throws {
        for node in context.cluster.nodes { try await require(phase.prerequisite(of: node), of: node, context) }
        guard phase == .create else { return }
        for master in context.cluster.hosts(in: .master)
        where try await context.facts.read(RotationState(context.cluster.paths), on: master.name) != nil {
            return try await context.copy(["\(context.cluster.paths.pki)/rotation/new"], from: master)
        }
    }

    /// A host that was left out of the plan would be locked out of the cluster.
    private func require(_ needed: RotationPhase?, of host: Host, _ context: StepContext) async throws {
        guard let needed, host.name != context.target.name else { return }
        let done = try await context.facts.read(RotationState(context.cluster.paths), on: host.name)
        guard let done, done >= needed else {
            throw OperatorMessage.refusal(
                "\(host.name) has not completed the phase '\(needed.rawValue)'",
                next: "rollbook run \(context.plan.runbook), for all nodes"
            )
        }
    }
}

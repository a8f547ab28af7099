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
        let host = try target.requiredHost
        if let absent = facts.cluster.nodes.first(where: { target.without.contains($0.name) }),
            let needed = phase.prerequisite(of: absent)
        {
            let look = await UnboundFacts(facts).look(at: RotationState(facts.cluster.paths), on: absent.name)
            guard case .seen(let reached?) = look, reached >= needed else {
                throw OperatorMessage.refusal(
                    "\(absent.name) is left out, and would be locked out of the cluster",
                    next: "bring it back, or remove it: rollbook run node-remove"
                )
            }
        }
        var action = ""
        var remarks: [String] = []
        switch phase {
        case .create:
            let state = try await facts.certificates(on: host.name)
            let outlook = RotationOutlook(state: state, issuer: try await issuer(on: host, facts), now: try facts.now)
            if let obstacle = outlook.obstacle { return .blocked(obstacle) }
            (action, remarks) = (outlook.summary, outlook.remarks)
        case .accept: action = "trust the new authorities beside the old ones"
        case .issue where host.has(.master):
            let terms = try await issuer(on: host, facts).terms
            action = "use new \(terms.ofLeaves); the API server's certificate still comes from the old authority"
        case .issue: action = "use a new key, with a certificate of the new authority"
        case .serve:
            action = "serve a certificate of the new authority: clients that know only the old one FAIL from here on"
        case .drop: action = "stop trusting the old authorities"
        case .clear: action = "delete what is left of the rotation, including old keys"
        }
        guard !components.isEmpty else { return .change([PlannedChange(action, diff: remarks.map { "  \($0)" })]) }
        try await facts.require("openssl", on: host.name)
        guard host.has(.master) else { return .change([PlannedChange("\(action); restart kubelet")]) }
        try await facts.requireRestartablePods(on: host.name)
        let readers = try await StaticPodReaders.changes(on: host.name, facts)
        return .change([PlannedChange("\(action); restart \((components + ["kubelet"]).listed)")] + readers)
    }

    /// `serve` goes by the certificate that `issue` has made, and so needs no API.
    private func issuer(on master: Host, _ facts: any FactReader) async throws -> KubeadmIssuer {
        var issuer = try await KubeadmIssuer(on: master, facts)
        guard phase == .create || phase == .issue else { return issuer }
        let api = try await KubernetesAPI.chosen(facts, avoiding: master.name, orItself: true)
        try issuer.follow(await ConfigMapText.kubeadm(api).read(facts))
        return issuer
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
            let configuration = try await issuer(on: context.target.requiredHost, context.facts).configuration()
            let change = paths.command(Script.rotateAuthorities, [configuration, phase.rawValue])
            try await context.guarded(change, deadline: .minutes(3))
            if phase == .serve { try await context.proveServedCertificate() }
            try await context.restart(components)
        }
        if !components.isEmpty {
            try await require(phase, of: context.target.signer, context)
            try await context.updateKubelet(with: phase == .issue ? .issued : .unchanged)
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

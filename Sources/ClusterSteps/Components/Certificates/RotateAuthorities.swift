import ClusterModel
import RunEngine

/// `ca.rotate`: takes a node through one phase of a rotation of the CAs of Kubernetes, the front proxy and etcd.
///
/// The node records its phase next to the certificates. So backups include the phase, and any admin machine can continue days later.
struct RotateAuthorities: RepeatableStep, ConsequentialStep {
    static let kind = "ca.rotate"
    static let summary = "Take a node through one phase of a CA rotation"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.irreversible(reason: "a CA rotation has no rollback; run the same runbook again")

    @Parameter("the phase; phases run in this order") var phase: RotationPhase

    var notice: String? { phase == .serve ? "kubeconfigs and pods that trust only the old CA stop working" : nil }

    func facts(on target: StepTarget) -> [FactRequest] {
        [FactRequest(RotationState(target.cluster.paths), on: target.name)]
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let done = try await facts.read(RotationState(facts.cluster.paths), on: target.name)
        guard done.map({ $0 < phase }) ?? (phase <= .issue) else { return .noop("this node is past this phase") }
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
        var warnings: [String] = []
        switch phase {
        case .create:
            let state = try await facts.certificates(on: host.name)
            let outlook = RotationOutlook(state: state, issuer: try await issuer(on: host, facts), now: try facts.now)
            if let obstacle = outlook.obstacle { return .blocked(obstacle) }
            (action, warnings) = (outlook.summary, outlook.remarks)
        case .accept: action = "trust the new CAs in addition to the old ones"
        case .issue where host.has(.master):
            let terms = try await issuer(on: host, facts).terms
            action = "use new \(terms.ofLeaves); the API server's certificate still comes from the old CA"
        case .issue: action = "use a new key, with a certificate of the new CA"
        case .serve:
            action = "serve a certificate of the new CA: clients that trust only the old CA FAIL from here on"
        case .drop: action = "stop trusting the old CAs"
        case .clear: action = "delete what is left of the rotation, including old keys"
        }
        guard !components.isEmpty else { return .change([PlannedChange(action, diff: warnings.map { "  \($0)" })]) }
        try await facts.require("openssl", on: host.name)
        guard host.has(.master) else { return .change([PlannedChange("\(action); restart kubelet")]) }
        try await facts.requireRestartablePods(on: host.name)
        let readers = try await StaticPodReaders.changes(on: host.name, facts)
        return .change(
            [
                PlannedChange(
                    "\(action); restart \((components + ["kubelet"]).listed)",
                    commands: StaticPodRestart.commands(for: components)
                )
            ] + readers
                + LeaderTest().changes(on: target, facts)
        )
    }

    /// `serve` takes its terms from the certificate that `issue` created, so it needs no API.
    private func issuer(on master: Host, _ facts: any FactReader) async throws -> KubeadmIssuer {
        var issuer = try await KubeadmIssuer(on: master, facts)
        guard phase == .create || phase == .issue else { return issuer }
        let api = try await KubernetesAPI.chosen(facts, avoiding: master.name, orItself: true)
        try issuer.follow(await ConfigMapText.kubeadm(api).read(facts))
        return issuer
    }

    /// The components that must restart: etcd loads new certificates while it runs, but not new CAs.
    ///
    /// An API server would also reload its client certificate, but the `kubectl logs` that triggers the reload would fail.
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
                ? "old and new CAs are both trusted; rollbook plan ca-rotate-finish lists what needs the new CA" : nil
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

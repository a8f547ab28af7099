import ClusterModel
import RunEngine

/// `ca.rotate-etcd`: takes a member of an external etcd through one phase of a rotation of its CA.
///
/// The phase is recorded on the host, as for `ca.rotate`, so a later run continues where an abandoned run stopped.
struct RotateEtcdAuthority: RepeatableStep, ConsequentialStep {
    static let kind = "ca.rotate-etcd"
    static let summary = "Take a member of an external etcd through one phase of a rotation of its CA"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.irreversible(reason: "a CA rotation only goes forward; run the same runbook again")

    enum Phase: String, ParameterValue, CaseIterable {
        case create, accept, issue, drop, clear

        var noted: RotationPhase { RotationPhase(rawValue: rawValue) ?? .clear }
        /// etcd loads new certificates while it runs, but not new CAs.
        var restarts: Bool { self == .accept || self == .drop }
    }

    @Parameter("the phase; they run in this order") var phase: Phase

    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, isDisruptive: phase.restarts) }

    var notice: String? {
        phase == .issue ? "clients of etcd besides the API servers, such as monitoring, need new certificates" : nil
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let (host, cluster) = (try target.requiredHost, facts.cluster)
        guard cluster.topology == .external else {
            throw OperatorMessage.refusal("this cluster's etcd is not external", next: "rollbook run ca-rotate")
        }
        let needed = cluster.etcdHosts + cluster.hosts(in: .master)
        if let absent = needed.first(where: { target.without.contains($0.name) }) {
            throw OperatorMessage.refusal(
                "\(absent.name) is left out, and would be locked out of etcd",
                next: "bring it back, or replace it first"
            )
        }
        let done = try await facts.read(RotationState(cluster.paths), on: host.name)
        guard done.map({ $0 < phase.noted }) ?? true else { return .noop("it has already completed this phase") }
        if done == nil { try await requireOwnAuthority(on: host, facts) }
        let action =
            switch phase {
            case .create: "store a new CA for etcd; nothing uses it yet"
            case .accept: "trust the new CA beside the old one; restart etcd"
            case .issue: "use new keys, with certificates from the new CA"
            case .drop: "stop trusting the old CA; restart etcd"
            case .clear: "delete what is left of the rotation, including the old key"
            }
        return .change([PlannedChange(action, commands: phase.restarts ? [StaticPodRestart.drainOfEtcd] : [])])
    }

    private func requireOwnAuthority(on host: Host, _ facts: any FactReader) async throws {
        guard try await ExternalEtcd.canSign(host, facts) else {
            throw OperatorMessage.refusal(
                "it lacks a static pod of etcd, kubeadm or the key of etcd's CA",
                next: "rotate it with the tool that set up this etcd"
            )
        }
        guard try await facts.certificates(on: host.name).intermediates.contains("etcd/ca") else { return }
        throw OperatorMessage.refusal("another CA has signed etcd/ca; a new etcd CA would not be signed by it")
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let (host, paths) = (try context.target.requiredHost, context.cluster.paths)
        try await prepare(context)
        let configuration = try await KubeadmIssuer(on: host, context.facts).configuration()
        let change = paths.command(Script.rotateEtcdAuthority, [configuration, phase.rawValue])
        try await context.guarded(change, deadline: .minutes(3))
        if phase.restarts { try await context.restart(["etcd"]) }
        let note = RemoteCommand(Script.rotationNote, [paths.pki, phase.rawValue])
        try await context.guarded(note, part: "note", deadline: .minutes(1))
        return StepNote()
    }

    /// Requires what must be true of all hosts before the first one enters the phase.
    private func prepare(_ context: StepContext) async throws {
        switch phase {
        case .create: try await copyNewAuthority(context)
        case .accept: try await context.requireMembers(past: .create)
        case .issue:
            try await context.requireMembers(past: .accept)
            try requireMastersFollowed(context)
        case .drop:
            try await context.requireMembers(past: .issue)
            try requireMastersFollowed(context)
        case .clear: break
        }
    }

    /// Copies the new CA from a member that has it; the first member creates it instead.
    private func copyNewAuthority(_ context: StepContext) async throws {
        let paths = context.cluster.paths
        for member in context.cluster.etcdHosts where member.name != context.target.name {
            guard try await context.facts.read(RotationState(paths), on: member.name) != nil else { continue }
            return try await context.copy(["\(paths.pki)/rotation/new"], from: member)
        }
    }

    /// No file shows what a running API server trusts, so only a restart in this run counts.
    private func requireMastersFollowed(_ context: StepContext) throws {
        let followed = try context.resultsOfAllStages(of: RenewEtcdClient.kind).filter {
            $0.succeeded && !$0.wasSkipped
        }
        for master in context.cluster.hosts(in: .master) where !followed.contains(where: { $0.host == master.name }) {
            throw OperatorMessage.refusal(
                "the API server of \(master.name) has not been given the new CA",
                next: "rollbook run \(context.plan.runbook), for all hosts"
            )
        }
    }
}

extension StepContext {
    /// Refuses unless all members of etcd have completed a phase of the rotation.
    func requireMembers(past phase: RotationPhase) async throws {
        for member in cluster.etcdHosts {
            let done = try await facts.read(RotationState(cluster.paths), on: member.name)
            if let done, done >= phase { continue }
            throw OperatorMessage.refusal(
                "\(member.name) has not completed the phase '\(phase.rawValue)'",
                next: "rollbook run \(plan.runbook), for all hosts"
            )
        }
    }
}

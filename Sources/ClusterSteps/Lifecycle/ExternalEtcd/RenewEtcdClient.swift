import ClusterModel
import RunEngine

/// `certificates.etcd-client`: gives a master's API server a new certificate for an external etcd, and etcd's CAs.
struct RenewEtcdClient: RepeatableStep {
    static let kind = "certificates.etcd-client"
    static let summary = "Give an API server a new certificate for an external etcd, and roll back if it does not serve"
    static let stepClass = StepClass.guarded
    var traits: StepTraits { StepTraits(Self.stepClass, isDisruptive: true, testsOnRetry: true) }

    @Parameter("only if it expires within this time") var within = Duration.days(30)
    @Parameter("only if this list is empty, or includes apiserver-etcd-client") var names: [String] = []
    @Parameter("in a rotation of etcd's CA: the phase that all members have completed") var after: RotationPhase?

    private func change(_ facts: any FactReader, on target: StepTarget, because reason: String) async throws -> Decision
    {
        let signer = try await ExternalEtcd.signer(facts, for: target)
        _ = try await ExternalEtcd(facts.cluster).manifestOfClient(facts, on: target.name)
        try await facts.requireRestartablePods(on: target.name)
        return .change([
            PlannedChange(
                "\(reason): have \(signer.name) issue apiserver-etcd-client; restart the API server, and roll back if that fails",
                commands: StaticPodRestart.commandsOfChange(to: ["kube-apiserver"])
            )
        ])
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let (host, cluster, facts) = (try target.requiredHost, facts.cluster, UnboundFacts(facts))
        guard cluster.topology == .external else { return .noop("its etcd is not external") }
        if let after {
            let trusted = after == .drop ? "only etcd's new CA" : "etcd's new CA too"
            return try await change(facts, on: target, because: "trust \(trusted)")
        }
        guard names.isEmpty || names.contains("apiserver-etcd-client") else { return .noop("it was not requested") }
        guard let end = try await ExternalEtcd(cluster).endOfClientCertificate(on: host, facts) else {
            return .noop("it has no apiserver-etcd-client.crt")
        }
        let now = try facts.now
        let summary = "apiserver-etcd-client \(end > now ? "expires" : "expired") on \(end.date)"
        guard end.seconds - now.seconds < within.components.seconds else { return .noop(summary) }
        // Only warn on failure, so that the master's other certificates are still renewed.
        do { return try await change(facts, on: target, because: summary) } catch let why as OperatorMessage {
            return .warning("\(summary), and is not renewed: \(why.event)", next: why.next)
        }
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let etcd = ExternalEtcd(context.cluster)
        let signer = try await ExternalEtcd.signer(context.facts, for: context.target)
        if let after {
            try await context.requireMembers(past: after)
        } else if try await context.facts.read(RotationState(context.cluster.paths), on: signer.name) != nil {
            throw OperatorMessage.refusal(
                "a rotation of etcd's CA is in progress",
                next: "rollbook run etcd-ca-rotate"
            )
        }
        var files = try await etcd.clientFiles(from: signer, context)
        if after == nil { files[etcd.authority] = nil }
        files.merge(try await etcd.manifestOfClient(context.facts, on: context.target.name)) { $1 }
        // A key or certificate that an earlier attempt staged would not match the new pair.
        if !context.isAttaching { try await context.discardOldFiles() }
        try await context.changeControlPlane(files, within: .minutes(3))
        // The saved old files contain private keys.
        try await context.discardOldFiles()
        return StepNote()
    }
}

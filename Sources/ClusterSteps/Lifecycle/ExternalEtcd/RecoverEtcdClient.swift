import ClusterModel
import RunEngine

/// `certificates.recover-etcd-client`: replaces an API server's expired or unreadable certificate for an external etcd; needs no API.
struct RecoverEtcdClient: RepeatableStep {
    static let kind = "certificates.recover-etcd-client"
    static let summary =
        "Replace an API server's expired or unreadable certificate for an external etcd, without the API"
    static let stepClass = StepClass.guarded

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard facts.cluster.topology == .external else { return .noop("its etcd is not external") }
        let etcd = ExternalEtcd(facts.cluster)
        let end = try await etcd.endOfClientCertificate(on: target.requiredHost, facts)
        if let end, end > (try facts.now) { return .noop("its certificate for etcd is valid") }
        let finding = "apiserver-etcd-client " + (end.map { "expired on \($0.date)" } ?? "cannot be read")
        // Only warn on failure, so that the master's other certificates are still recovered.
        do {
            if end == nil, try await etcd.foreignFlag(facts, on: target.name) != nil {
                return .noop("its API server does not use kubeadm's files for etcd")
            }
            _ = try await etcd.manifestOfClient(facts, on: target.name)
            let signer = try await ExternalEtcd.signer(facts, for: target)
            return .change([
                PlannedChange(
                    "\(finding): have \(signer.name) issue it again; restart the API server",
                    commands: [StaticPodRestart.restartWithoutDrain]
                )
            ])
        } catch let failure as any OperatorMessageConvertible {
            let why = failure.operatorMessage
            return .warning("\(finding): \(why.event)", next: why.next)
        }
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let etcd = ExternalEtcd(context.cluster)
        var files = try await etcd.clientFiles(from: ExternalEtcd.signer(context.facts, for: context.target), context)
        files[etcd.authority] = nil
        // A key or certificate that an earlier attempt staged would not match the new pair.
        if !context.isAttaching { try await context.discardOldFiles() }
        try await context.stage(files)
        try await context.guarded(
            RemoteCommand(Script.putStagedFiles, [context.changeName]),
            part: "files",
            deadline: .minutes(1)
        )
        try await context.guarded(context.cluster.paths.command(Script.restartApiServer), deadline: .minutes(5))
        return StepNote()
    }
}

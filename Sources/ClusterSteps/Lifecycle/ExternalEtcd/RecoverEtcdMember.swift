import ClusterModel
import RunEngine

/// `certificates.recover-etcd`: reissues the certificates of an external etcd's member that no peer would accept.
///
/// This step never blocks the run, so that the masters and workers are recovered whatever is wrong here.
struct RecoverEtcdMember: RepeatableStep {
    static let kind = "certificates.recover-etcd"
    static let summary = "Issue the expired or damaged certificates of an external etcd's member again"
    static let stepClass = StepClass.idempotent

    private func unusable(in state: PKIState.Value, at now: UTCMoment) -> [PKIState.Certificate] {
        KubeadmCertificate.ofEtcdMember.compactMap { state[$0] }.filter { $0.isUnusable(at: now) }
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard (try? await ExternalEtcd.canSign(target.requiredHost, facts)) == true else {
            return try await ReviewCertificates(parameters: [:]).decide(facts, on: target)
        }
        let (state, now) = (try await facts.certificates(on: target.name), try facts.now)
        if let problem = state["etcd/ca"]?.problem(at: now) {
            return .warning(problem, next: "sign etcd/ca.crt again with its own key, for all members and masters")
        }
        let findings = unusable(in: state, at: now).compactMap { $0.problem(at: now) }
        guard !findings.isEmpty else { return .noop("its certificates are valid") }
        return .change([
            PlannedChange(
                "issue them again; restart etcd if it is down",
                diff: findings.map { "  \($0)" },
                commands: ["systemctl restart kubelet, if etcd is a static pod and is down"]
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let (host, paths) = (try context.target.requiredHost, context.cluster.paths)
        let leaves = unusable(in: try await context.facts.certificates(on: host.name), at: context.time.now)
        let issuer = try await KubeadmIssuer(on: host, context.facts)
        let arguments = [context.run.text, paths.pki, paths.kubernetes, issuer.configuration()] + leaves.map(\.name)
        try await context.output(of: RemoteCommand(Script.recoverEtcdMember, arguments), deadline: .minutes(3))
        try await context.output(of: paths.command(Script.restartPending), deadline: .minutes(5))
        let now = try await context.freshFacts().certificates(on: host.name)
        if let left = unusable(in: now, at: context.time.now).first?.problem(at: context.time.now) {
            throw OperatorMessage(.stepFailed, "it was issued again, but \(left)", next: "date -u on \(host.name)")
        }
        return StepNote("certificates of \(host.name) recovered")
    }
}

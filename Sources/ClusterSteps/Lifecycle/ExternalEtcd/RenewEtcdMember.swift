import ClusterModel
import RunEngine

/// `certificates.renew-etcd`: renews the certificates of an external etcd's member, if its host has the CA key.
///
/// No restart is needed, because etcd reads the certificates for each new connection. Source: etcd.io "Transport security model".
struct RenewEtcdMember: RepeatableStep {
    static let kind = "certificates.renew-etcd"
    static let summary = "Renew the certificates of an external etcd's member, without a restart"
    static let stepClass = StepClass.guarded

    @Parameter("only if a certificate expires within this time") var within = Duration.days(30)
    @Parameter("only these, as kubeadm calls them (default all)") var names: [String] = []

    private var leaves: [String] {
        KubeadmCertificate.ofEtcdMember.filter { names.isEmpty || names.contains($0) }
    }

    private func certificates(_ facts: any FactReader, of host: Host) async throws -> HostCertificates.Value {
        try await facts.read(HostCertificates(paths: facts.cluster.paths, address: host.clusterAddress), on: host.name)
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let host = try target.requiredHost
        // If another tool created this etcd, that tool must renew its certificates.
        guard !leaves.isEmpty, (try? await ExternalEtcd.canSign(host, facts)) == true else {
            return try await ReviewCertificates(parameters: [:]).decide(facts, on: target)
        }
        let found = try await certificates(UnboundFacts(facts), of: host)
        let outlook = try RenewalOutlook(found, facts.cluster.paths, names: leaves, limit: within)
        if let problem = outlook.clockProblem { return .blocked(problem) }
        guard outlook.isDue else { return .noop(outlook.summary) }
        if let obstacle = outlook.obstacle { return .blocked(obstacle) }
        return .change([PlannedChange("\(outlook.summary): renew \(leaves.listed); etcd loads them while it runs")])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let (host, paths) = (try context.target.requiredHost, context.cluster.paths)
        let issuer = try await KubeadmIssuer(on: host, context.facts)
        let arguments = [context.run.text, paths.pki, paths.kubernetes, issuer.configuration()] + leaves
        let kept = "Its previous certificates are in /var/lib/rollbook-host/certificates/\(context.run)"
        try await context.guarded(RemoteCommand(Script.renewEtcdMember, arguments), deadline: .minutes(3), state: kept)
        let now = try await certificates(context.freshFacts(), of: host)
        if let old = CheckCertificates.stale(in: now).first(where: { $0.process == "etcd" }) {
            throw OperatorMessage(
                .stepFailed,
                "its certificates were renewed, but \(old.finding)",
                state: kept,
                next: old.remedy
            )
        }
        return StepNote()
    }
}

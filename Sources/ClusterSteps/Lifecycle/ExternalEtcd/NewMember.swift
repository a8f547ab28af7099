import ClusterModel
import RunEngine

/// What makes a bare host able to run a member of an external etcd, for a new etcd and for a running one.
enum NewMember {
    /// Refuses a host with anything of an etcd or a cluster, unless `own` has put it there.
    ///
    /// `orUnused` accepts one that an abandoned run has set up, and whose member has no data.
    static func requireBare(
        _ host: HostName,
        besides own: RunID? = nil,
        orUnused: Bool = false,
        _ facts: any FactReader
    ) async throws {
        let traces = try await facts.traces(on: host)
        guard traces.run != own?.text, !(orUnused && traces.isUnusedEtcdHost) else { return }
        try traces.requireBare(next: NodeTraces.adviceForEtcdHost)
        let etcd = ExternalEtcd(facts.cluster)
        let installed = try await UnboundFacts(facts).read(EtcdInstallation(paths: facts.cluster.paths), on: host)
        let authority = try await facts.read(FileDigests([etcd.authority, etcd.authorityKey]), on: host)
        guard let found = installed.form != .none ? installed.source : authority.keys.min() else { return }
        throw OperatorMessage.refusal("it has traces of an etcd: \(found)", next: NodeTraces.adviceForEtcdHost)
    }

    /// A kubelet's configuration without what needs an API server; it listens for no one.
    static func standalone(_ configuration: BlockYAML, runtime: NewRuntime, paths: ClusterPaths) throws -> String {
        var own = configuration
        let keys = [
            ("authentication", "{ anonymous: { enabled: false }, webhook: { enabled: false } }"),
            ("authorization", "{ mode: AlwaysAllow }"), ("enableServer", "false"), ("readOnlyPort", "0"),
            ("rotateCertificates", "false"), ("serverTLSBootstrap", "false"), ("healthzBindAddress", "127.0.0.1"),
            ("healthzPort", "10248"), ("cgroupDriver", runtime.driver),
            ("containerRuntimeEndpoint", BlockYAML.quoted(runtime.endpoint)),
            ("staticPodPath", BlockYAML.quoted(paths.kubernetes + "/manifests")),
        ]
        for (key, value) in keys { try own.replace([key], with: value) }
        return own.text
    }

    /// For a host that the caller has found bare; without `source`, it makes the authority.
    static func setUp(kubelet: BlockYAML, authorityFrom source: Host?, _ context: StepContext) async throws {
        let (host, paths) = (try context.target.requiredHost, context.cluster.paths)
        try await context.claim("\(context.attempt)")
        if let source {
            let etcd = ExternalEtcd(context.cluster)
            // In a rotation, the new member begins in its source's phase.
            try await context.copy([etcd.authorityKey, etcd.authority, "\(paths.pki)/rotation"], from: source)
        }
        let runtime = try await NewRuntime(on: host.name, context.facts)
        let arguments = [
            try await KubeadmIssuer(on: host, context.freshFacts()).configuration(),
            try standalone(kubelet, runtime: runtime, paths: paths), paths.etcdData, source == nil ? "first" : "",
        ]
        try await context.output(of: paths.command(Script.setUpMember, arguments), deadline: .minutes(5))
    }
}

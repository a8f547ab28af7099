import ClusterModel
import RunEngine

/// Prepares an empty host to run a member of an external etcd, which may be new or already running.
enum NewMember {
    /// Refuses a host that has files from an earlier etcd or cluster, unless the run `own` put them there.
    ///
    /// `orUnused` accepts a host that an abandoned run has set up, if its member has no data.
    static func requireEmpty(
        _ host: HostName,
        besides own: RunID? = nil,
        orUnused: Bool = false,
        _ facts: any FactReader
    ) async throws {
        let leftovers = try await facts.leftovers(on: host)
        guard leftovers.run != own?.text, !(orUnused && leftovers.isUnusedEtcdHost) else { return }
        try leftovers.requireEmpty(next: ClusterLeftovers.adviceForEtcdHost)
        let etcd = ExternalEtcd(facts.cluster)
        let installed = try await UnboundFacts(facts).read(EtcdInstallation(paths: facts.cluster.paths), on: host)
        let authority = try await facts.read(FileDigests([etcd.authority, etcd.authorityKey]), on: host)
        guard let found = installed.form != .none ? installed.source : authority.keys.min() else { return }
        throw OperatorMessage.refusal(
            "it has files from an earlier etcd: \(found)",
            next: ClusterLeftovers.adviceForEtcdHost
        )
    }

    /// A kubelet configuration without the settings that need an API server, and with the kubelet's own API disabled.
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

    /// Sets up a host that the caller has checked to be empty; without `source`, it also creates the CA.
    static func setUp(kubelet: BlockYAML, authorityFrom source: Host?, _ context: StepContext) async throws {
        let (host, paths) = (try context.target.requiredHost, context.cluster.paths)
        try await context.claim("\(context.attempt)")
        if let source {
            let etcd = ExternalEtcd(context.cluster)
            // During a CA rotation, the new member starts in the same phase as its source.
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

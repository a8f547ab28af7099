import ClusterModel
import RunEngine

/// `node.join`: makes a prepared host a master or a worker.
///
/// No secret is stored in the cluster for the join. The host gets a one-hour client certificate instead of a token, and a master gets the
/// CAs over SSH instead of through `--upload-certs`, whose key expires (kubeadm 1988).
struct JoinNode: RepeatableStep {
    static let kind = "node.join"
    static let summary = "Join a prepared host to the cluster, as a master or a worker"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.irreversible(reason: "the node may already run pods; use node-remove")

    @Parameter("true: the cluster is created by the same run") var creating = false
    @Parameter("kubeadm's own checks that may fail") var ignorePreflightErrors: [String] = []

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let host = try target.requiredHost
        if try await facts.isNode(host, creating: creating) { return .noop("already a node") }
        var summary = "join the host as a \(host.role.displayName)"
        var warnings: [PlannedChange] = []
        if !creating {
            let membership = try await Membership(of: host.name.text, UnboundFacts(facts))
            guard try await facts.certificates(on: membership.api.master.name)["ca"]?.condition == .sound else {
                throw OperatorMessage.refusal(
                    "\(membership.api.master.name) has no ca.key to issue its certificates with",
                    next: "kubeadm join, by hand"
                )
            }
            try await facts.require("kubeadm", on: membership.api.master.name)
            let state = try await facts.certificates(on: membership.api.master.name)
            let needed = ["front-proxy-ca"] + (facts.cluster.topology == .stacked ? ["etcd/ca"] : [])
            if host.has(.master), let keyless = needed.first(where: state.isExternal) {
                throw OperatorMessage.refusal(
                    "\(membership.api.master.name) has no \(keyless).key, which a new master needs",
                    next: "kubeadm join, by hand"
                )
            }
            try await requireFitSystem(of: host, membership.api, facts)
            warnings = try await requireWayToAPI(for: host, membership.api, facts)
            if let obstacle = membership.obstacle(toJoining: host) {
                return .blockedUntil(kind: ForgetNode.kind, obstacle)
            }
            if host.has(.master), let margin = membership.margin {
                summary += ", in etcd as a learner first; \(margin)"
            }
        }
        let patches = try await KubeadmPatches(for: target, facts)?.change
        return .change(warnings + [patches, PlannedChange(summary, commands: ["kubeadm join"])].compactMap(\.self))
    }

    private func requireFitSystem(of host: Host, _ api: KubernetesAPI, _ facts: any FactReader) async throws {
        let known = BlockYAML(try await ConfigMapText.kubeadm(api).read(facts))
        let kubelet = BlockYAML(try await ConfigMapText.kubelet(api).read(facts))
        let rules = SystemRules(
            skipsSystemChecks: SystemRules.skipsSystemChecks(ignoring: ignorePreflightErrors),
            kubeletAllowsCgroupV1: kubelet["failCgroupV1"] == "false",
            wayToAllow: "give the kubelets failCgroupV1: false with control-plane-settings"
        )
        try await rules.require(of: [host], for: KubeadmImages(known, registry: "").version, facts)
    }

    /// A master has an API server at its loopback address, but a worker only has what its installer put there.
    private func requireWayToAPI(
        for host: Host,
        _ api: KubernetesAPI,
        _ facts: any FactReader
    ) async throws -> [PlannedChange] {
        let ofProxy = ConfigMapText(api: api, map: "kube-proxy", key: "kubeconfig.conf")
        guard !host.has(.master), case .seen(let kubeconfig) = await facts.look(at: ofProxy, on: api.master.name),
            let server = kubeconfig.firstMatch(of: /server: *["']?([^\s"']+)/).map({ String($0.1) }),
            server.hostOfURL.isLocalHost
        else { return [] }
        let obstacle = Obstacle(
            "kube-proxy reaches the API at \(server), through a proxy on each worker that Rollbook does not install",
            next: "add the worker with the tool that has set up the others"
        )
        return try facts.warnings(orRefusal: .localProxy, obstacle)
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let host = try context.target.requiredHost
        do {
            let took = try await context.kubeadm(["join"], ignoring: ignorePreflightErrors) {
                try await prepare(host, isAgain: $0, context)
            }
            if host.has(.master) { try await context.proveAPIServer(of: host, within: .minutes(5)) }
            return StepNote("\(host.name) joined (kubeadm \(took))")
        } catch let failure as OperatorMessage
            where [.stepFailed, .deadline].contains(failure.code) && host.has(.master)
        {
            // etcd allows one learner, so one that is left would block every later join.
            if let left = try? await Membership(of: host.name.text, context.freshFacts()),
                left.member?.isLearner == true
            {
                try await left.removeFromCluster(context)
            }
            throw failure
        }
    }

    private func prepare(_ host: Host, isAgain: Bool, _ context: StepContext) async throws -> [String: String] {
        if isAgain {
            try await Membership(of: host.name.text, context.freshFacts()).removeFromCluster(context)
            try await context.resetNode()
        }
        if host.has(.master) {
            try await context.wait(within: .minutes(1), failure: "the host cannot join") {
                let membership = try await Membership(of: host.name.text, context.freshFacts())
                guard let obstacle = membership.obstacle(toJoining: host) else { return .done(()) }
                return .notYet(obstacle.event, next: obstacle.next ?? Diagnosis.etcdMembers)
            }
        }
        let api = try await KubernetesAPI.chosen(context.facts, avoiding: host.name)
        let paths = context.cluster.paths
        if host.has(.master) {
            try await context.copy(
                context.output(of: paths.command(Script.sharedFiles), on: api.master).lines,
                from: api.master
            )
        }
        let known = BlockYAML(try await ConfigMapText.kubeadm(api).read(context.facts))
        guard let version = known["kubernetesVersion"].flatMap({ KubernetesVersion($0) }) else {
            throw OperatorMessage.refusal("kubeadm-config has no version")
        }
        var issuer = try await KubeadmIssuer(on: api.master, context.facts)
        issuer.endpoint =
            known["controlPlaneEndpoint"].map { $0.contains(":") ? $0 : $0.withPort(context.cluster.apiPort) }
            ?? api.master.clusterAddress.withPort(context.cluster.apiPort)
        let runtime = try await NewRuntime(on: host.name, context.facts).endpoint
        var files = [
            "config.yaml": KubeadmDocuments(host: host, cluster: context.cluster, version: version, runtime: runtime)
                .join(authority: (known["certificatesDir"] ?? paths.pki) + "/ca.crt"),
            // The rights of a bootstrap token, without one that stays in the cluster.
            "bootstrap.conf": try await issuer.kubeconfig(
                user: String("system:bootstrap:\(host.name)".prefix(64)),
                group: "system:bootstrappers:kubeadm:default-node-token",
                hours: 1,
                context
            ),
        ]
        if host.has(.master) {
            let question = RemoteCommand(Script.controlPlaneProxies, [paths.kubernetes])
            let variables = try await context.output(of: question, on: api.master).lines.map { String($0) }
            files["proxies"] =
                variables.map { Self.proxyVariable($0, of: api.master, for: host) }.joined(separator: "\n") + "\n"
        }
        return files
    }

    /// A `NAME=VALUE` of an older master; a `NO_PROXY` that names that master gets the new one too, whose scheduler needs it.
    static func proxyVariable(_ line: String, of master: Host, for host: Host) -> String {
        guard let value = line.wholeMatch(of: /(?i)no_proxy=(.*)/)?.1 else { return line }
        let exceptions = value.split(separator: ",").flatMap { String($0).words }
        let isMissing = exceptions.contains(master.clusterAddress) && !exceptions.contains(host.clusterAddress)
        return isMissing ? "\(line),\(host.clusterAddress)" : line
    }
}

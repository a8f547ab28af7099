import ClusterModel
import RunEngine

/// `certificates.recover`: uses kubeadm to reissue a master's certificates that no client would accept; needs no API.
///
/// Servers load a new certificate while they run. The step restarts only components that are down or hold an unusable certificate in
/// memory, so all masters can run it at once; etcd needs that to regain its quorum.
struct RecoverCertificates: RepeatableStep {
    static let kind = "certificates.recover"
    static let summary = "Issue a master's expired or damaged certificates again, without the API"
    static let stepClass = StepClass.guarded

    @Parameter("more names or addresses that the API server's certificate must have") var names: [String] = []
    @Parameter("for an external CA: on the admin machine, with HOST/CA/NAME.crt") var folder = ""

    /// The earlier step that restores damaged files from a backup.
    static let restoringKind = "certificates.restore"
    /// In the list of what is still to be restarted, this stands for the other static pods that mount a kubeconfig.
    private static let otherPods = "others"

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        for case .string(let name) in parameters["names"]?.arrayValue ?? []
        where IPAddress(name) == nil && name.wholeMatch(of: /(\*\.)?[A-Za-z0-9.-]+/) == nil {
            throw OperatorMessage(.usage, at: "names", "'\(name)' is not a valid DNS name or address")
        }
        return try SigningFolder.completed(parameters, at: location, views)
    }

    func facts(on target: StepTarget) -> [FactRequest] { target.certificateFacts }

    /// If clients connect by name, the certificate does not need the VIP.
    private func missingNames(_ state: PKIState.Value, _ cluster: Cluster) -> [String] {
        let wanted = names + [state.endpoint, IPAddress(state.endpoint) == nil ? "" : cluster.vip ?? ""]
        return state.lacking(wanted)
    }

    /// The certificates that an external CA must have signed.
    private func signed(_ repairs: LeafRepairs, _ paths: ClusterPaths) -> [KubeadmCertificate] {
        KubeadmCertificate.all(in: paths).filter { leaf in repairs.external.contains { $0.name == leaf.name } }
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let state = try await facts.certificates(on: target.name)
        let now = try facts.now
        let missing = missingNames(state, facts.cluster)
        let findings =
            (state.authorities + state.leaves).compactMap { $0.problem(at: now) }
            + missing.map { "apiserver lacks the name \($0)" }
            + Set(state.pending).sorted().map { "\($0 == Self.otherPods ? "a static pod" : $0) was not restarted" }
        guard !findings.isEmpty else {
            return .noop("its \(state.leaves.count { $0.condition != .handMade }) certificates are valid")
        }
        let repairs = LeafRepairs(state, missing: missing, at: now)
        if let damaged = repairs.external.first(where: \.isDamaged) {
            let event = "\(damaged.problem(at: now) ?? ""), and \(damaged.authority).key is not here (external CA)"
            let next = "restore it from a backup, or get a request from kubeadm certs generate-csr signed"
            return .blockedUntil(kind: Self.restoringKind, .refusal(event, next: next))
        }
        if state.isExternal("ca"), let name = missing.first {
            throw OperatorMessage.refusal(
                "apiserver lacks the name \(name), and ca.key is not on this master (external CA)",
                next: "have apiserver.crt signed with that name, then: rollbook run certificates-install"
            )
        }
        var actions: [String] = []
        if !repairs.external.isEmpty {
            let (folder, leaves) = (SigningFolder(path: folder), signed(repairs, facts.cluster.paths))
            for leaf in leaves where try !folder.has(".crt", of: leaf, on: target.name, facts) {
                throw folder.lacks(leaf, on: target.name)
            }
            actions.append("install \(try await folder.new(of: leaves, on: target.name, facts).listed)")
        }
        if repairs.issues {
            actions.append(
                "issue certificates with \(try await KubeadmIssuer(on: target.requiredHost, facts).terms.ofLeaves)"
            )
        }
        actions.append("restart the components that cannot work")
        let readers = try await StaticPodReaders.on(target.name, facts)
        let others = readers.filter(\.readsKubeconfig).map(\.container)
        if !others.isEmpty { actions.append("restart \(others.listed) if a kubeconfig changes") }
        return .change([
            PlannedChange(
                actions.joined(separator: "; "),
                diff: findings.map { "  \($0)" },
                commands: [StaticPodRestart.restartWithoutDrain]
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let (paths, host) = (context.cluster.paths, context.target.name)
        let state = try await context.facts.certificates(on: host)
        let repairs = LeafRepairs(state, missing: missingNames(state, context.cluster), at: context.time.now)
        if !repairs.external.isEmpty {
            let signed = try SigningFolder(path: folder).arguments(for: signed(repairs, paths), on: host, context.facts)
            try await context.output(of: paths.command(Script.recoverSigned, [context.run.text] + signed))
        }
        try await context.perform(repairs)
        // Restart these pods before waiting for the API, because one of them may hold the VIP.
        if try await context.freshFacts().certificates(on: host).pending.contains(Self.otherPods) {
            for reader in try await StaticPodReaders.on(host, context.facts) where reader.readsKubeconfig {
                try await context.restart(reader, waiting: false)
            }
        }
        try await context.guarded(paths.command(Script.restartPending), deadline: .minutes(5))
        try await context.proveServedCertificate()
        return StepNote("certificates of \(host) recovered")
    }
}

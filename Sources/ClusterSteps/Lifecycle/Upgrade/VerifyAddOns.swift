import ClusterModel
import RunEngine

/// `kubeadm.add-ons`: makes sure that kube-proxy and CoreDNS have their new version, and that they work.
///
/// The rules of existing Services outlive kube-proxy, so nothing fails until a drain moves pods. The step must come before that drain.
struct VerifyAddOns: RepeatableStep {
    static let kind = "kubeadm.add-ons"
    static let summary = "Finish the upgrade of kube-proxy and CoreDNS, and verify their pods, a new Service and DNS"
    static let stepClass = StepClass.idempotent

    @Parameter("the version of the masters") var version: KubernetesVersion
    @Parameter("how long new pods may take to start, and to serve") var timeout = Duration.minutes(3)
    @Parameter(LaterMinors.help) var then: [String] = []
    @Parameter("own: only if the masters run kubeadm in a pass before their kubelets; shared: only if they do not")
    var pass = KubeadmPass.any

    private static let ignored =
        "ignored: kube-proxy and CoreDNS are not upgraded or verified [\(Guess.addOns.rawValue)]"

    func sharedFacts(in cluster: Cluster) -> [FactRequest] {
        KubernetesAPI.facts(in: cluster) + (pass == .any ? [] : KubeadmPass.facts(in: cluster))
    }

    func reasonToLeaveToAnother(_ facts: any FactReader, on target: StepTarget) async -> String? {
        guard let master = facts.cluster.hosts(in: .master).first else { return nil }
        let reason = await pass.reasonToSkip(on: master, version, isLastMinor: then.isEmpty, facts)
        return reason == nil ? nil : "another stage verifies the add-ons"
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        if facts.ignored.contains(.addOns) { return .warning(Self.ignored) }
        let facts = UnboundFacts(facts)
        let api = try await KubernetesAPI.chosen(facts)
        let addOns: [AddOn]
        do { addOns = try await AddOn.all(at: version, api, facts) } catch {
            let event = "kube-proxy and CoreDNS cannot be compared with kubeadm's: \(AddOnUpgrade.reason(of: error))"
            return .warning(
                try facts.ignored.warning(orRefusal: .addOns, event, next: "fix that on \(api.master.name)")
            )
        }
        let deletesPods = addOns.contains { $0.name == .kubeProxy && $0.isUpgraded && !$0.isUpdatedOnDelete }
        let deletion = deletesPods ? "delete kube-proxy's outdated pods in batches, and " : ""
        let verification = PlannedChange(deletion + "verify the upgraded add-ons with a test Service and DNS")
        // The masters' own steps name what is kept.
        guard try await AddOnUpgrade(version: version).mastersBehind(api, facts).isEmpty else {
            return .change([verification])
        }

        let updates = addOns.flatMap(\.updates).map { PlannedChange("upgrade the \($0.object.kind) \($0.object.name)") }
        let nodes = try await facts.read(ClusterNodes(api), on: api.master.name)
        let waiting = target.present(facts.cluster.nodes).filter { host in
            nodes.node(of: host)?.version.map { $0 < version } ?? false
        }
        if updates.isEmpty, waiting.isEmpty { return .noop("no add-on and no node is left to upgrade") }
        let remarks = addOns.flatMap { $0.remarks(upgradingTo: version) }.map { PlannedChange($0) }
        return .change(remarks + updates + [verification])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        if context.facts.ignored.contains(.addOns) { return StepNote(Self.ignored) }
        let behind = try await AddOnUpgrade(version: version).run(context)
        guard behind.isEmpty else {
            return StepNote("kube-proxy and CoreDNS stay as they are until \(version) also runs on \(behind.listed)")
        }

        let facts = context.freshFacts()
        let api = try await KubernetesAPI.chosen(facts)
        let addOns = try await AddOn.all(at: version, api, facts)
        let proof = AddOnProof(api: api, timeout: timeout, context: context)
        var notes = addOns.filter { !$0.isUpgraded && $0.standing != .removed }.map { addOn in
            "\(addOn.name.title) was not upgraded, and has \(addOn.image(in: addOn.workload.live).text)"
        }
        // CoreDNS is reached through a Service, so kube-proxy comes first.
        for addOn in addOns where addOn.isUpgraded {
            notes += try await addOn.name == .kubeProxy ? proof.verifyKubeProxy(addOn) : proof.verifyDNS(addOn)
        }
        return StepNote(notes.isEmpty ? nil : notes.joined(separator: "; "))
    }
}

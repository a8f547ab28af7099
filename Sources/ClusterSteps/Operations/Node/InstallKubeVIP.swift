import ClusterModel
import RunEngine

/// `kubevip.install`: where kube-vip carries the VIP, gives a master that lacks it a copy of another master's manifest.
///
/// A manifest that the master has is never changed. With a lease, the new kube-vip is a standby, so the VIP stays where it is.
struct InstallKubeVIP: RepeatableStep {
    static let kind = "kubevip.install"
    static let summary = "Give a master the static pod of kube-vip, if other masters have it"
    static let stepClass = StepClass.idempotent

    @Parameter("true: a master that is no node yet joins in the same run") var joining = false
    @Parameter("true: the master has its manifest from a backup, so kube-vip has to run") var rebuilt = false

    func facts(on target: StepTarget) -> [FactRequest] { KubeVIPMasters.facts(on: target) }

    func reasonToSkip(in cluster: Cluster) -> String? {
        cluster.hosts(in: .loadBalancer).isEmpty ? nil : "the inventory has load balancers"
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        if let reason = reasonToSkip(in: target.cluster) { return .noop(reason) }
        let masters = await KubeVIPMasters(facts, on: target)
        guard let source = masters.pods.first(where: \.pod.isRunning) ?? masters.pods.first else {
            return .noop("no master has kube-vip")
        }
        let own = try masters.pod(on: target.name)
        if own?.isRunning == true { return .noop("kube-vip runs") }
        let isNode = try await Self.isNode(target.name, facts)
        guard isNode || joining else { return .noop("it is not a node") }

        let wait = "wait until kube-vip runs"
        let commands = ["if it stays in its back-off: systemctl try-restart kubelet"]
        let log = Diagnosis.log(of: "kube-vip", on: (own == nil ? source.master.name : target.name))
        guard own == nil else {
            guard isNode, !rebuilt else {
                return .change([PlannedChange("keep its manifest, and \(wait)", commands: commands)])
            }
            return .warning("it has kube-vip's manifest, but kube-vip does not run", next: log)
        }
        // A new kube-vip would take the address from whatever has it now. The first master of a new cluster cannot have it yet.
        if !masters.carriesVIP, try await Self.isNode(source.master.name, facts) {
            return .warning(
                "\(source.pod.manifest) of \(source.master.name) is not copied, because no kube-vip has the VIP",
                next: log
            )
        }
        do {
            let copy = try await KubeVIPCopy(of: source, for: target.requiredHost, facts)
            let differences = copy.differences.isEmpty ? "" : ", with \(copy.differences.listed)"
            return .change([
                PlannedChange("copy \(copy.path) from \(source.master.name)\(differences); \(wait)", commands: commands)
            ])
        } catch let refusal as OperatorMessage where refusal.code == .refused && isNode && joining {
            // This master has done without kube-vip so far, which must not keep another host from joining.
            return .warning(refusal.event, next: refusal.next)
        }
    }

    private static func isNode(_ host: HostName, _ facts: any FactReader) async throws -> Bool {
        try await UnboundFacts(facts).leftovers(on: host).files.contains { $0.hasSuffix("/kubelet.conf") }
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let copy: KubeVIPCopy? = try await context.wait(
            within: .minutes(1),
            failure: "kube-vip's manifest is not copied"
        ) {
            let facts = context.freshFacts()
            let masters = await KubeVIPMasters(facts, on: context.target)
            guard try masters.pod(on: context.target.name) == nil else { return .done(nil) }
            guard masters.carriesVIP, let source = masters.pods.first(where: \.pod.isRunning) else {
                return .notYet("no kube-vip has the VIP", next: "rollbook health")
            }
            return .done(try await KubeVIPCopy(of: source, for: context.target.requiredHost, facts))
        }
        if let copy {
            try await context.output(
                of: RemoteCommand(Script.unpackFiles),
                input: FileTexts.packed([copy.path: copy.manifest.text])
            )
        }
        try await context.waitForKubeVIP(within: .minutes(3))
        return StepNote()
    }
}

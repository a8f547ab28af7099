import ClusterModel
import RunEngine

/// `etcd.patch`: gives a host's member the patch release and the flags that it needs before the next minor version of etcd.
struct PatchEtcd: RepeatableStep {
    static let kind = "etcd.patch"
    static let summary = "Restart a member with the patch release that etcd's next minor version needs"
    static let stepClass = StepClass.guarded
    static let reversal = UpgradeEtcd.reversal
    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, isDisruptive: true) }

    /// How many patch releases Rollbook looks for in a registry.
    private static let patchesTried = 12

    @Parameter("the version of etcd that the run upgrades to") var etcd = ""
    @Parameter("or the version of Kubernetes") var kubernetes: KubernetesVersion?
    @Parameter("the patch release, or its tag; by default the first that is enough and that the registry has")
    var patch = ""

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        try EtcdTag.require("etcd", "patch", in: parameters)
        return parameters
    }

    private func change(_ facts: any FactReader, _ target: StepTarget) async throws -> (EtcdSwitch, EtcdRelease)? {
        // An earlier attempt may have left the only member stopped, and then the API is down too.
        let own = try await facts.read(EtcdStatus(pki: facts.cluster.paths.pki, isReliedOn: false), on: target.name)
        guard let next = try await EtcdDestination(etcd: etcd, kubernetes: kubernetes, asksForPin: own.answers, facts),
            let least = next.release.leastBefore
        else { return nil }
        let installed = try await InstalledEtcd(on: target.name, facts)
        guard next.follows(installed.version) else { return nil }
        let needsPatch = installed.version < least
        guard case .staticPod(_, let settings) = installed.source else {
            guard needsPatch else { return nil }
            throw OperatorMessage.refusal(
                "it has etcd \(installed.version), and \(next.release) needs \(least) or a later patch first",
                next: "rollbook run etcd-upgrade --version \(least) --binaries /THAT/FOLDER"
            )
        }
        var tag = try EtcdTag(settings.imageTag)
        if needsPatch {
            let offered = try await Self.tag(atLeast: least, named: patch, like: settings, on: target.name, facts)
            // With `--ignore`, the step tries the least patch.
            let lack = offered == nil ? Self.lack(of: least, like: settings) : nil
            _ = try facts.warnings(orRefusal: .missingImage, lack)
            tag = try offered ?? EtcdTag(least.description)
        }
        // `etcd.upgrade` changes the flags together with the version, but kubeadm does not.
        let flags = kubernetes == nil ? EtcdRelease.of(minor: least.minor) : next.release
        let knowsNewNames = installed.version.minor >= EtcdRelease.v36.minor
        let change = try EtcdSwitch(installed, to: tag, flagsFor: flags, renames: kubernetes != nil && knowsNewNames)
        return change.map { ($0, next.release) }
    }

    /// The named patch, or else the first one that is enough and that the registry may have; nil if it has none.
    static func tag(
        atLeast least: ProgramVersion,
        named patch: String,
        like settings: ComponentSettings,
        on host: HostName,
        _ facts: any FactReader
    ) async throws -> EtcdTag? {
        guard patch.isEmpty else {
            let named = try EtcdTag(patch)
            guard named.version.minor == least.minor, named.version >= least else {
                throw OperatorMessage.refusal(
                    "etcd \(named.version) is not enough for the next minor version",
                    next: "name \(least), or a later patch of \(least.release)"
                )
            }
            return named
        }
        let name = settings.fields["image"] ?? ""
        for number in least.patch..<least.patch + Self.patchesTried {
            let candidate = try EtcdTag("\(least.release).\(number)")
            let question = MissingImages(among: ["\(name):\(candidate.spelt(like: settings.imageTag))"])
            guard case .seen(let missing) = await facts.look(at: question, on: host), !missing.isEmpty else {
                return candidate
            }
        }
        return nil
    }

    static func lack(of least: ProgramVersion, like settings: ComponentSettings) -> Obstacle {
        let name = settings.fields["image"] ?? ""
        return Obstacle(
            "etcd needs \(least) before its next minor version, and the registry has no such tag of \(name)",
            next: "put \(least) or a later patch into the registry, or name its tag: --etcd-patch TAG"
        )
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard let (change, next) = try await change(facts, target) else { return .noop("etcd needs no patch first") }
        return try await change.decision(on: target.name, facts, remark: ", as \(next) needs")
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        try await change(context.freshFacts(), context.target)?.0.perform(context) ?? StepNote()
    }
}

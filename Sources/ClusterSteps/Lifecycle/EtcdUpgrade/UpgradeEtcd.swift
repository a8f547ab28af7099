import ClusterModel
import RunEngine

/// `etcd.upgrade`: restarts a host's member with a later patch of etcd, or with the next minor version.
struct UpgradeEtcd: RepeatableStep {
    static let kind = "etcd.upgrade"
    static let summary = "Restart a member with a newer etcd, and roll back if that does not come up"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.irreversible(reason: "etcd is not downgraded; finish the upgrade instead")
    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, isDisruptive: true) }

    @Parameter("the version of etcd, or the tag of its image") var version: String
    @Parameter("if etcd is a unit: a folder on the host with the new etcd, etcdctl and etcdutl") var programs = ""

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        _ = try EtcdTag(parameters["version"]?.stringValue ?? "")
        return parameters
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        [FactRequest(EtcdInstallation(paths: target.cluster.paths), on: target.name)]
    }

    private func change(_ facts: any FactReader, _ target: StepTarget) async throws -> EtcdSwitch? {
        let tag = try EtcdTag(version)
        let installed = try await InstalledEtcd(on: target.name, programs: programs, facts)
        try Self.requireWay(from: installed.version, to: tag.version)
        let release = EtcdRelease.of(minor: tag.version.minor)
        let renames = EtcdFlags.areRenamed(for: release, beside: try await kubernetes(on: target, facts))
        return try EtcdSwitch(installed, to: tag, flagsFor: release, renames: renames, programs: programs)
    }

    /// Reads the Kubernetes version from the host's own manifest, because no API server answers while the only member is down.
    ///
    /// Returns nil for an external etcd.
    private func kubernetes(on target: StepTarget, _ facts: any FactReader) async throws -> KubernetesVersion? {
        guard facts.cluster.topology == .stacked else { return nil }
        let settings = try await UnboundFacts(facts).read(NodeSettings(facts.cluster.paths), on: target.name)
        return settings[.apiServer].flatMap { KubernetesVersion($0.imageTag) }
    }

    static func requireWay(from old: ProgramVersion, to new: ProgramVersion) throws(OperatorMessage) {
        guard new >= old else {
            throw .refusal("it has etcd \(old), so \(new) would be a downgrade", next: "choose \(old) or later")
        }
        guard new.minor - old.minor <= 1 else {
            throw .refusal(
                "it has etcd \(old), and etcd goes one minor at a time",
                next: "first: rollbook run etcd-upgrade --version 3.\(old.minor + 1).PATCH"
            )
        }
        guard !SkewRules.corruptingEtcd.contains(new) else {
            throw .refusal("etcd \(new) may lose data silently after a crash", next: "choose a later patch")
        }
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let wanted = try EtcdTag(version).version
        guard let change = try await change(facts, target) else { return .noop("it runs etcd \(wanted)") }
        let isKnown = EtcdRelease.of(minor: wanted.minor).isKnown
        let remark = isKnown ? "" : " (Rollbook has no rules for \(wanted.release): read etcd's upgrade guide)"
        return try await change.decision(on: target.name, facts, remark: remark)
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        guard let change = try await change(context.freshFacts(), context.target) else { return StepNote() }
        // An earlier stage ensures this, unless the plan left some members out of that stage.
        let release = EtcdRelease.of(minor: try EtcdTag(version).version.minor)
        for (host, status) in await EtcdHealth.now(context).statuses {
            guard let running = ProgramVersion(status.version), let least = release.leastBefore,
                release.needsPatch(of: running) || running.minor < least.minor
            else { continue }
            throw OperatorMessage.refusal(
                "\(host) runs etcd \(running), and all members need \(least) before the first gets \(release)",
                next: "run etcd-upgrade on all members"
            ).continued(by: .abandon)
        }
        return try await change.perform(context)
    }
}

import ClusterModel
import RunEngine

/// `etcd.record`: updates kubeadm-config for the run's new etcd version, so that upgrades and new masters start that version.
///
/// kubeadm never downgrades etcd, so a later patch needs no pin. A pin older than the members would block etcd's upgrades forever.
struct RecordEtcd: RepeatableStep {
    static let kind = "etcd.record"
    static let summary = "Update etcd's flags and pinned tag in kubeadm-config for its new version"
    static let stepClass = StepClass.idempotent
    /// Before an upgrade of Kubernetes, the step writes flags for an etcd that does not run yet.
    var traits: StepTraits { StepTraits(Self.stepClass, kubernetes == nil ? .nothingToUndo : .undoable) }

    private static let local = ["etcd", "local"]

    @Parameter("the version of etcd that the members have now") var etcd = ""
    @Parameter("or the Kubernetes version that will install the next etcd") var kubernetes: KubernetesVersion?
    @Parameter("keep (update a pinned tag, but add none), set or remove") var pin = "keep"

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        try EtcdTag.require("etcd", in: parameters)
        guard ["keep", "set", "remove"].contains(parameters["pin"]?.stringValue ?? "keep") else {
            throw refusal(location, kind, "pin is keep, set or remove")
        }
        return parameters
    }

    private func edited(_ text: String, _ facts: any FactReader) async throws -> String {
        guard let next = try await EtcdDestination(etcd: etcd, kubernetes: kubernetes, facts) else { return text }
        let known = try KubeadmImages(BlockYAML(text), registry: "")
        let renames = EtcdFlags.areRenamed(for: next.release, beside: kubernetes ?? known.version)
        let fitted = try Self.withFlags(for: next.release, renames: renames, in: text)
        guard kubernetes == nil else { return fitted }
        let tag = try EtcdTag(etcd)
        let own = try await Self.etcd(ofKubeadm: known, facts)
        guard pin == "set" || (pin == "keep" && !known.etcd.tag.isEmpty) else {
            try Self.requireJoinable(tag.version, by: known.version, with: own)
            return try Self.pinned(to: nil, in: fitted)
        }
        // From 3.7 on, etcd does not start with the flags that an older kubeadm writes.
        if next.release.minor > own.minor + 1 {
            throw OperatorMessage.refusal(
                "kubeadm \(known.version.release) cannot start etcd \(next.release)",
                next: "upgrade Kubernetes first: rollbook run rolling-upgrade"
            )
        }
        let master = try await KubernetesAPI.chosen(UnboundFacts(facts)).master
        let used = try await UnboundFacts(facts).read(NodeSettings(facts.cluster.paths), on: master.name)[.etcd]?
            .imageTag
        return try Self.pinned(to: tag.spelt(like: used ?? known.etcd.tag), in: fitted)
    }

    /// The etcd that the cluster's kubeadm starts without a pin; the table serves only if a master's kubeadm cannot answer.
    private static func etcd(ofKubeadm known: KubeadmImages, _ facts: any FactReader) async throws -> EtcdRelease {
        let master = try await KubernetesAPI.chosen(UnboundFacts(facts)).master
        let question = KubeadmImageList(
            KubeadmImages(version: known.version, registry: "registry.k8s.io", etcdTag: "", dnsTag: ""),
            asking: .installed
        )
        if case .seen(let images) = await facts.look(at: question, on: master.name), let version = images.versionOfEtcd
        {
            return .of(minor: version.minor)
        }
        guard let listed = EtcdRelease.brought(by: known.version) else {
            throw OperatorMessage.refusal(
                "kubeadm \(known.version) does not say which etcd it starts",
                next: "on \(master.name): kubeadm config images list"
            )
        }
        return listed
    }

    private static func requireJoinable(
        _ version: ProgramVersion,
        by kubernetes: KubernetesVersion,
        with own: EtcdRelease
    ) throws {
        guard version.minor > own.minor else { return }
        throw OperatorMessage.refusal(
            "kubeadm \(kubernetes.release) would give a new master etcd \(own), which cannot join members of \(version.release)",
            next: "let rolling-upgrade bring \(version.release); or pin it in kubeadm-config: --pin set"
        )
    }

    static func pinned(to tag: String?, in text: String) throws -> String {
        var configuration = BlockYAML(text)
        guard configuration["etcd", "local", "imageTag"] != tag else { return text }
        try configuration.edit(local) { entries in
            entries.removeAll { BlockYAML($0)["imageTag"] != nil }
            if let tag { entries.append(["imageTag: \(tag)"]) }
        }
        return configuration.text
    }

    static func withFlags(for release: EtcdRelease, renames: Bool, in text: String) throws -> String {
        // A mapping in v1beta3, and a list since v1beta4.
        let given = try JSONValue(yaml: text)["etcd", "local", "extraArgs"]
        var flags = (given?.objectValue ?? [:]).compactMapValues(\.stringValue)
        for item in given?.arrayValue ?? [] {
            flags[item["name"]?.stringValue ?? ""] = item["value"]?.stringValue ?? ""
        }
        var change = try EtcdFlags.change(of: flags, for: release, renames: renames)
        guard !change.removedFlags.isEmpty else { return text }
        // This flag replaces kubeadm's own `feature-gates`, which enables this gate.
        if flags["feature-gates"] == nil, let gates = change.flags["feature-gates"],
            !gates.contains("InitialCorruptCheck=")
        {
            change.flags["feature-gates"] = (gates.split(separator: ",") + ["InitialCorruptCheck=true"]).sorted()
                .joined(separator: ",")
        }
        return try change.applied(toConfiguration: text)
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard facts.cluster.topology == .stacked else { return .noop("kubeadm does not start an external etcd") }
        let next = try await EtcdDestination(etcd: etcd, kubernetes: kubernetes, facts)
        if kubernetes != nil, next?.release.leastBefore == nil {
            return .noop("the new etcd has all the flags of the old one")
        }
        let old = try await ConfigMapText.kubeadm(.chosen(UnboundFacts(facts))).read(facts)
        guard !old.isEmpty else { throw OperatorMessage.refusal("there is no ConfigMap kubeadm-config") }
        let new = try await edited(old, facts)
        let changes = FileTexts.changes(
            from: ["kubeadm-config": old],
            to: ["kubeadm-config": new]
        )
        guard kubernetes == nil, BlockYAML(new)["etcd", "local", "imageTag"] == nil else {
            return changes.isEmpty ? .noop("kubeadm-config fits that etcd") : .change(changes)
        }
        let caveat = "no tag is pinned: while kubeadm's own etcd is older, upgrades do not renew etcd's certificates"
        guard changes.isEmpty else { return .change(changes + [PlannedChange(caveat)]) }
        return .warning(caveat, next: "schedule certificates-renew, or add --pin set")
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let facts = context.freshFacts()
        if kubernetes == nil {
            let wanted = try EtcdTag(etcd).version
            let statuses = await EtcdHealth.read(facts).statuses
            if let (host, status) = statuses.first(where: { !$0.status.answers }) {
                throw OperatorMessage(
                    .stepFailed,
                    "the etcd version of \(host) is unknown: \(status.problem ?? "")",
                    state: "kubeadm-config was not changed",
                    next: Diagnosis.etcdMembers
                )
            }
            // These are the members that the plan left out.
            let behind = statuses.filter { ProgramVersion($0.status.version) != wanted }.map(\.host)
            guard behind.isEmpty else {
                return StepNote("kubeadm-config stays as it is until etcd \(wanted) also runs on \(behind.inBrief)")
            }
        }
        let map = try await ConfigMapText.kubeadm(.chosen(facts))
        let old = try await map.read(facts)
        let new = try await edited(old, facts)
        try await map.update(in: context) { now in
            guard now == old else { throw OperatorMessage(.stepFailed, "kubeadm-config was changed meanwhile") }
            return new
        }
        return StepNote()
    }

    /// `abandon` rolls back only what is done, so an interrupted edit must be recognized.
    func probe(_ context: StepContext) async throws -> Probe<StepNote> {
        guard kubernetes != nil else { return .notDone(detail: "it is safe to repeat") }
        let facts = context.freshFacts()
        let text = try await ConfigMapText.kubeadm(.chosen(facts)).read(facts)
        guard try await edited(text, facts) == text else { return .notDone(detail: "kubeadm-config has the old flags") }
        return .done(output: StepNote(), detail: "kubeadm-config has the new flags")
    }

    /// A failure does not stop `abandon`, which may be needed because a master or the API is down.
    func undo(_ output: StepNote, _ context: StepContext) async throws {
        do { try await restoreFlags(context) } catch {
            try Task.checkCancellation()
            throw OperatorMessage(
                .partial,
                "kubeadm-config may still have the flags of the next etcd: \(AddOnUpgrade.reason(of: error))",
                next: "before a master joins, finish the upgrade: rollbook run rolling-upgrade"
            )
        }
    }

    /// Puts back the flags that the members run with, unless a master has the new etcd, which needs the new flags.
    private func restoreFlags(_ context: StepContext) async throws {
        let facts = context.freshFacts()
        guard let next = try await EtcdDestination(etcd: etcd, kubernetes: kubernetes, facts) else { return }
        var members: [ComponentSettings] = []
        for master in context.target.present(context.cluster.etcdHosts) {
            if let member = try await facts.read(NodeSettings(context.cluster.paths), on: master.name)[.etcd] {
                members.append(member)
            }
        }
        let areAllOld = members.allSatisfy { ProgramVersion($0.imageTag).map(next.follows) == true }
        guard areAllOld, let member = members.first else { return }

        let renames = EtcdFlags.areRenamed(for: next.release, beside: kubernetes)
        try await ConfigMapText.kubeadm(.chosen(facts)).update(in: context) {
            try Self.withFlags(of: member, before: next.release, renames: renames, in: $0)
        }
    }

    /// The reverse of `withFlags(for:renames:in:)`, for a member that still has the old flags.
    static func withFlags(
        of member: ComponentSettings,
        before release: EtcdRelease,
        renames: Bool,
        in text: String
    ) throws -> String {
        let forward = try EtcdFlags.change(of: member.flags.compactMapValues(\.last), for: release, renames: renames)
        // These leave out kubeadm's own defaults, which kubeadm-config never had.
        let own = Setting.all(of: .etcd, in: member).values
        var back = ControlPlaneSettings.Part(.etcd)
        back.removedFlags = forward.flags.keys.filter { member.flags[$0] == nil }
        for setting in own {
            guard case .flag(let name, let values) = setting.content else { continue }
            if forward.removedFlags.contains(name) || forward.flags[name] != nil { back.set(name, to: values) }
        }
        return try back.applied(toConfiguration: text)
    }
}

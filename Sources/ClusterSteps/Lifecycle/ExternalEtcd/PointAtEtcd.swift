import ClusterModel
import RunEngine

/// `etcd.endpoints`: makes a master's API server, and `kubeadm-config`, list the inventory's members of an external etcd.
struct PointAtEtcd: RepeatableStep {
    static let kind = "etcd.endpoints"
    static let summary = "Point an API server at the members of an external etcd, and roll back if it does not serve"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.irreversible(reason: "the old list names a member that is gone")
    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, isDisruptive: true, testsOnRetry: true) }

    private static let server = ControlPlaneSettings.Component.apiServer

    /// The manifest by its path, in its current and its wanted form.
    private func manifests(
        _ facts: any FactReader,
        on host: HostName
    ) async throws -> (
        live: [String: String], wanted: [String: String]
    ) {
        let path = Self.server.manifest(in: facts.cluster.paths)
        let live = try await facts.read(FileTexts([path]), on: host)
        guard let text = live[path] else { throw OperatorMessage.refusal("there is no \(path)") }
        let urls = ExternalEtcd(facts.cluster).clientURLs
        let listed = try ComponentSettings(manifest: text, program: Self.server.program).flags["etcd-servers"] ?? []
        guard Set(listed.flatMap { $0.split(separator: ",") }.map(String.init)) != Set(urls) else {
            return (live, live)
        }
        var part = ControlPlaneSettings.Part(Self.server)
        part.flags["etcd-servers"] = urls.joined(separator: ",")
        return (live, [path: try part.applied(toManifest: text)])
    }

    static func listing(_ urls: [String], in configuration: String) throws -> String {
        let external = try JSONValue(yaml: configuration)["etcd", "external"]
        func listed(_ key: String) -> Set<String>? {
            external?[key]?.arrayValue.map { Set($0.compactMap(\.stringValue)) }
        }
        guard let old = listed("endpoints"), old != Set(urls) else { return configuration }
        var edited = BlockYAML(configuration)
        // From 1.35 on, kubeadm copies the first list into the second. One that differs is the operator's.
        for key in ["endpoints", "httpEndpoints"] where listed(key) == old {
            try edited.edit(["etcd", "external", key]) { $0 = urls.map { ["- \($0)"] } }
        }
        return edited.text
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard facts.cluster.topology == .external else { return .noop("its etcd is not external") }
        let (live, wanted) = try await manifests(facts, on: target.name)
        var changes = FileTexts.changes(from: live, to: wanted)
        if !changes.isEmpty {
            try await facts.requireRestartablePods(on: target.name)
            changes.append(
                PlannedChange(
                    "restart kube-apiserver; roll back if that fails",
                    commands: StaticPodRestart.commandsOfChange(to: ["kube-apiserver"])
                )
            )
        }
        if target.isFirst {
            let old = try await ConfigMapText.kubeadm(.chosen(UnboundFacts(facts))).read(facts)
            let new = try Self.listing(ExternalEtcd(facts.cluster).clientURLs, in: old)
            changes += FileTexts.changes(from: ["kubeadm-config": old], to: ["kubeadm-config": new])
        }
        return changes.isEmpty ? .noop("it lists the inventory's members") : .change(changes)
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        try await context.waitForEtcd(within: .minutes(1))
        let (live, wanted) = try await manifests(context.facts, on: context.target.name)
        // An interrupted attempt may have put the file in place without seeing the result.
        if try await context.hasChanged(Self.server) || wanted != live {
            try await context.changeControlPlane(wanted, within: .minutes(3))
        }
        let api = KubernetesAPI(on: try context.target.requiredHost, in: context.cluster)
        try await ConfigMapText.kubeadm(api).update(in: context) {
            try Self.listing(ExternalEtcd(context.cluster).clientURLs, in: $0)
        }
        return StepNote()
    }
}

import ClusterModel
import RunEngine

/// `kubeadm.keeps-settings`: kubeadm would write the settings that are in use.
///
/// An upgrade or a join writes manifests and the kubelet's configuration from ConfigMaps and patches alone. A flag for OIDC or audit
/// that was added by hand would be gone, and every other gate would still open.
struct SettingsKeptGate: Gate {
    static let kind = "kubeadm.keeps-settings"
    static let summary = "An upgrade, or a master that joins, loses no setting that was made by hand"

    /// The name under which nodes that cannot be compared are accepted.
    private static let unchecked = "unchecked"
    private static let mostPlaces = 20

    @Parameter("the version of an upgrade; without one, the gate is for masters that join") var version:
        KubernetesVersion?
    @Parameter("the settings that may be lost, by the names that the refusal gives") var acceptLoss: [String] = []

    func facts(in cluster: Cluster) -> [FactRequest] { KubernetesAPI.facts(in: cluster) }

    func evaluate(_ facts: any FactReader) async throws -> GateVerdict {
        try await evaluate(facts, on: GateOccasion())
    }

    func evaluate(_ facts: any FactReader, on occasion: GateOccasion) async throws -> GateVerdict {
        let hosts = try await hostsToCompare(facts, without: occasion.without)
        guard !hosts.isEmpty else {
            return .open(detail: version == nil ? "no master joins" : "no node is left to upgrade", remarks: [])
        }
        let found = try await HandMadeSettings(on: hosts, withKubelets: version != nil, facts)
        var refused: [(name: String, place: String, text: String, next: String)] = []
        var remarks = self.remarks(on: found)
        func check(_ name: String, on place: String, _ text: String, next: String) {
            if acceptLoss.contains(name) {
                remarks.append("accepted: \(place): \(text)")
            } else {
                refused.append((name, place, text, next))
            }
        }
        let keepsRenamedFlags = bringsNewFlagNames(found.configuration)
        for (loss, hosts) in found.losses where !(loss.isRenamed && keepsRenamedFlags) {
            check(loss.setting.name, on: place(hosts), loss.text, next: Self.remedy(for: loss, in: found))
        }
        for reason in found.unchecked.map(\.reason).uniqued {
            let hosts = found.unchecked.filter { $0.reason == reason }.map(\.host)
            let text = "the settings cannot be compared: \(reason)"
            // One master is enough to show what a new one needs, and the one that it replaces may be dead.
            if version == nil, !found.compared.isEmpty {
                remarks.append("\(hosts.inBrief): \(text)")
            } else {
                check(Self.unchecked, on: hosts.inBrief, text, next: "fix that, or compare these nodes by hand")
            }
        }
        // `kubeadm.upgrade` takes the names of add-ons from the same input.
        let known = found.losses.map(\.loss.setting.name) + [Self.unchecked] + AddOn.Name.allCases.map(\.rawValue)
        remarks += acceptLoss.filter { !known.contains($0) }.map { "acceptLoss names \($0), which nothing would lose" }
        guard !refused.isEmpty else {
            let count = found.compared.count
            return .open(
                detail: "compared with what kubeadm would write on \(counted(count, "node"))",
                remarks: remarks
            )
        }
        let names = (acceptLoss.filter(known.contains) + refused.map(\.name)).uniqued.joined(separator: ",")
        let findings = refused.map(\.place).uniqued.map { place in
            "\(place): " + refused.filter { $0.place == place }.map(\.text).joined(separator: "; ")
        }
        // Each loss is named in the next step, but hundreds of nodes may each fail with their own address.
        let rest = findings.count > Self.mostPlaces ? "; and \(findings.count - Self.mostPlaces) more" : ""
        let message = OperatorMessage(
            .refused,
            findings.prefix(Self.mostPlaces).joined(separator: "; ") + rest,
            state: "Nothing was changed",
            next: (refused.map(\.next).uniqued + ["or accept the loss: --accept-loss \(names)"]).joined(
                separator: "; "
            )
        )
        return .closed(message, isFinal: found.unchecked.isEmpty)
    }

    /// Whether the upgrade installs an etcd that knows the new names of its flags.
    private func bringsNewFlagNames(_ configuration: String) -> Bool {
        guard let version else { return false }
        let pinned = BlockYAML(configuration)["etcd", "local", "imageTag"].flatMap { ProgramVersion($0) }
        // Every etcd that is too new for the table has the new names.
        return EtcdRelease.brought(by: version, pinned: pinned).map { EtcdFlags.areRenamed(for: $0, beside: version) }
            ?? true
    }

    /// For an upgrade, the nodes that are not at its version.
    ///
    /// For a join, the masters that are already nodes; none if every master is.
    private func hostsToCompare(_ facts: any FactReader, without: [HostName]) async throws -> [Host] {
        let api = try await KubernetesAPI.chosen(facts)
        let nodes = try await facts.read(ClusterNodes(api), on: api.master.name)
        let hosts = facts.cluster.nodes.filter { !without.contains($0.name) }
        if let version { return hosts.filter { nodes.node(of: $0).map { $0.version != version } ?? false } }
        let masters = hosts.filter { $0.has(.master) }
        var present: [Host] = []
        for master in masters where nodes.node(of: master) != nil {
            switch await facts.look(at: ClusterLeftovers(facts.cluster.paths), on: master.name) {
            // A reinstalled master still has its Node object.
            case .seen(let leftovers) where leftovers.files.isEmpty: continue
            case .seen, .couldNotLook: present.append(master)
            }
        }
        return present == masters ? [] : present
    }

    private func remarks(on found: HandMadeSettings) -> [String] {
        let gains = found.compared.flatMap(\.gains).uniqued.map { gain in
            let hosts = found.compared.filter { $0.gains.contains(gain) }.map(\.host.name)
            return "\(place(hosts)): \(gain.program) will get \(gain.text)"
        }
        let others = version == nil ? found.compared.flatMap(\.live.otherPods).uniqued : []
        return gains + others.map { "a new master does not get the static pod \($0): copy it by hand" }
    }

    private func place(_ hosts: [HostName]) -> String {
        version == nil ? "a new master, unlike \(hosts.inBrief)" : hosts.inBrief
    }

    private static func remedy(for loss: HandMadeSettings.Loss, in found: HandMadeSettings) -> String {
        if loss.isRenamed {
            return "kubeadm-config has the flags of etcd 3.6: finish that upgrade with rolling-upgrade, "
                + "or put back the old flags with control-plane-settings"
        }
        if found.adoption(of: loss) != nil { return "rollbook run control-plane-settings --adopt" }
        let place = loss.setting.component == nil ? "the ConfigMap kubelet-config" : "a settings file for all masters"
        let patch = "a kubeadm patch, whose folder paths.patches of the inventory names"
        if case .field = loss.setting.content, loss.setting.component != nil { return "keep it in \(patch)" }
        return "keep it in \(place), or in \(patch)"
    }
}

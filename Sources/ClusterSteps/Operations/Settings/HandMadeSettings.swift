import ClusterModel
import RunEngine

/// The differences between the running settings of some nodes and what kubeadm would write there.
struct HandMadeSettings {
    /// A setting that kubeadm would drop or replace.
    struct Loss: Hashable, Sendable {
        let setting: Setting
        let replacement: Setting?
        /// Whether it is a flag of etcd that kubeadm would write under the name that it has from etcd 3.6 on.
        var isRenamed = false

        var text: String {
            replacement.map { "\(setting.program) would get \($0.text) in place of \(setting.text)" }
                ?? "\(setting.program) would lose \(setting.text)"
        }
    }

    /// One node's files, as they are and as kubeadm would write them.
    struct Comparison: Sendable {
        let host: Host
        let live: NodeSettings.Value
        private(set) var losses: [Loss] = []
        /// The flags, and keys of the kubelet, that kubeadm would add.
        private(set) var gains: [Setting] = []

        /// `kubelet` is the ConfigMap's configuration; nil to leave the kubelet out.
        init(on host: Host, live: NodeSettings.Value, written: NodeSettings.Value, kubelet: ComponentSettings?) throws {
            self.host = host
            self.live = live
            for component in ControlPlaneSettings.Component.allCases {
                if let own = live[component] { try compare(component, own, with: written[component]) }
            }
            guard let own = live.kubelet, let kubelet else { return }
            try compare(nil, own, with: written.kubelet)
            // kubeadm spells some values in its own way, such as 5m0s for 5m, and leaves out a `false`.
            let recorded = Set(Setting.all(of: nil, in: kubelet).values)
            losses.removeAll { recorded.contains($0.setting) }
            gains.removeAll { $0.component == nil && !recorded.contains($0) }
        }

        mutating func excuseFormerDefaults() {
            losses.removeAll { $0.setting.isFormerDefault && $0.replacement == nil }
        }

        private mutating func compare(
            _ component: ControlPlaneSettings.Component?,
            _ live: ComponentSettings,
            with written: ComponentSettings?
        ) throws {
            guard let written else {
                throw OperatorMessage.refusal("kubeadm wrote nothing for \(component?.program ?? "the kubelet")")
            }
            let old = Setting.all(of: component, in: live)
            let new = Setting.all(of: component, in: written)
            for (name, setting) in old.sorted(by: { $0.key < $1.key }) where new[name]?.text != setting.text {
                let isRenamed = Self.isRenamed(setting, in: written)
                losses.append(Loss(setting: setting, replacement: new[name], isRenamed: isRenamed))
            }
            for (name, setting) in new.sorted(by: { $0.key < $1.key }) where old[name] == nil {
                if case .flag = setting.content {
                    gains.append(setting)
                } else if component == nil {
                    gains.append(setting)
                }
            }
        }

        /// `etcd.record` renames the flags in kubeadm-config before the first master is upgraded.
        private static func isRenamed(_ setting: Setting, in written: ComponentSettings) -> Bool {
            guard setting.component == .etcd, case .flag(let name, let values) = setting.content,
                let change = try? EtcdFlags.change(of: [name: values.last ?? ""], for: .v36, renames: true),
                let (newName, newValue) = change.flags.first
            else { return false }
            let found = written.flags[newName]?.last ?? ""
            return found == newValue || found.split(separator: ",").contains(newValue[...])
        }
    }

    /// The ClusterConfiguration in kubeadm-config.
    let configuration: String
    private(set) var compared: [Comparison] = []
    /// The nodes that could not be compared, and why.
    private(set) var unchecked: [(host: HostName, reason: String)] = []

    /// The files of all nodes that answered, also of those whose kubeadm did not.
    private var seen: [(host: Host, live: NodeSettings.Value)] = []

    /// How many nodes are queried at once.
    private static let parallel = 50

    init(on hosts: [Host], withKubelets: Bool, _ facts: any FactReader) async throws {
        let api = try await KubernetesAPI.chosen(facts)
        await facts.readAhead(([ConfigMapText.kubeadm(api)] + (withKubelets ? [.kubelet(api)] : [])).map(\.request))
        let configuration = try await ConfigMapText.kubeadm(api).read(facts)
        guard !configuration.isEmpty else { throw OperatorMessage.refusal("there is no ConfigMap kubeadm-config") }
        self.configuration = configuration
        let kubelet =
            withKubelets ? try await ConfigMapText.kubelet(api).read(facts) : ""
        let recorded = kubelet.isEmpty ? nil : try ComponentSettings(kubelet: kubelet)

        @Sendable func compare(_ host: Host) async throws -> Comparison {
            let live = try await facts.read(NodeSettings(facts.cluster.paths), on: host.name)
            let author = await facts.author(of: live, on: host.name)
            let outlook = KubeadmOutlook(
                for: live,
                on: host,
                in: facts.cluster,
                configuration: configuration,
                kubelet: kubelet,
                fetched: author.keptVersion
            )
            var comparison = try Comparison(
                on: host,
                live: live,
                written: try await facts.read(outlook, on: host.name),
                kubelet: recorded
            )
            if author == .gone { comparison.excuseFormerDefaults() }
            return comparison
        }
        let outcomes = await hosts.concurrentMap(limit: Self.parallel) { host -> Result<Comparison, any Error> in
            do { return .success(try await compare(host)) } catch { return .failure(error) }
        }
        for (host, outcome) in zip(hosts, outcomes) {
            do { compared.append(try outcome.get()) } catch {
                let why = (error as? FactFailure)?.message ?? error as? OperatorMessage
                unchecked.append((host.name, why?.event ?? "\(error)"))
            }
            if case .seen(let live) = await facts.look(at: NodeSettings(facts.cluster.paths), on: host.name) {
                seen.append((host, live))
            }
        }
    }

    /// Every loss once, with the nodes that it is about.
    var losses: [(loss: Loss, hosts: [HostName])] {
        compared.flatMap(\.losses).uniqued.map { loss in
            (loss, compared.filter { $0.losses.contains(loss) }.map(\.host.name))
        }
    }

    /// The settings that kubeadm-config can keep.
    var adoptions: [ControlPlaneSettings.Part] { losses.compactMap { adoption(of: $0.loss) } }

    /// The settings that kubeadm-config cannot keep, and the nodes that were not compared.
    var remainder: [String] {
        losses.filter { adoption(of: $0.loss) == nil }.map { loss, hosts in
            "kubeadm-config cannot keep \(loss.setting.text) of \(loss.setting.program) on \(hosts.inBrief)"
        } + unchecked.map { "\($0.host) was not compared: \($0.reason)" }
    }

    /// The settings that would keep this one from being lost; nil where kubeadm-config cannot do that.
    func adoption(of loss: Loss) -> ControlPlaneSettings.Part? {
        guard let component = loss.setting.component, !loss.isRenamed else { return nil }
        // kubeadm-config has one value for all masters.
        let masters = seen.filter { $0.live[component] != nil }
        let values = masters.compactMap { $0.live[component] }.map {
            Setting.all(of: component, in: $0)[loss.setting.name]
        }
        guard values.allSatisfy({ $0?.text == loss.setting.text }) else { return nil }
        var part = ControlPlaneSettings.Part(component)
        switch loss.setting.content {
        case .flag(let name, let values):
            let namesAMaster = masters.count == 1 && values.contains { $0.contains(masters[0].host.clusterAddress) }
            guard !ControlPlaneSettings.flagsOfOneHost.contains(name), !namesAMaster else { return nil }
            part.set(name, to: values)
        case .volume(var volume):
            guard component != .etcd else { return nil }
            // A volume replaces one of kubeadm's own only if it has the same name, and two mounts at one path make the pod invalid.
            if case .volume(let replaced) = loss.replacement?.content { volume.name = replaced.name }
            part.volumes = [volume]
        case .field:
            return nil
        }
        // kubeadm-config may already have the setting, which a patch overrides or kubeadm reorders.
        guard let adopted = try? part.applied(toConfiguration: configuration), adopted != configuration else {
            return nil
        }
        return part
    }
}

extension [HostName] {
    /// The first few names, and how many more there are.
    var inBrief: String { prefix(3).map(\.text).listed + (count > 3 ? " and \(count - 3) more" : "") }
}

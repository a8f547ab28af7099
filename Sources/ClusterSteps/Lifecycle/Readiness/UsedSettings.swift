import ClusterModel
import RunEngine

/// Checks the control plane's flags and all components' feature gates, with the release table and the new version's binaries.
struct UsedSettings {
    static let apply = "rollbook run control-plane-settings --settings FILE"
    private static let components: [ControlPlaneSettings.Component] = [.apiServer, .controllerManager, .scheduler]

    /// The ClusterConfiguration in kubeadm-config.
    let configuration: String
    let sharedKubelet: ComponentSettings?
    var gates: [UsedGate] = []

    private let proxy: ComponentSettings?
    /// The masters whose control plane is not at the destination.
    private var behind: [(master: Host, live: NodeSettings.Value, version: KubernetesVersion)] = []

    var registry: String { BlockYAML(configuration)["imageRepository"] ?? "registry.k8s.io" }

    init(_ api: KubernetesAPI, _ facts: any FactReader) async throws {
        func settings(in map: ConfigMapText) async throws -> ComponentSettings? {
            let text = try await map.read(facts)
            return text.isEmpty ? nil : try ComponentSettings(kubelet: text)
        }
        // The check of the images reads the last one.
        let maps = [ConfigMapText.kubeadm(api), .kubelet(api), .kubeProxy(api), .addOnsBeforeUpgrade(api)]
        await facts.readAhead(maps.map(\.request))
        configuration = try await ConfigMapText.kubeadm(api).read(facts)
        sharedKubelet = try await settings(in: .kubelet(api))
        proxy = try await settings(in: .kubeProxy(api))
    }

    /// Returns the version of the oldest control plane; nil if all are at the destination.
    mutating func readControlPlanes(
        of masters: [Host],
        _ facts: any FactReader,
        _ readiness: inout Readiness
    ) async -> KubernetesVersion? {
        for master in masters {
            let files = NodeSettings(facts.cluster.paths)
            guard let live = await readiness.look(at: files, on: master.name, for: "the manifests", facts),
                let version = live[.apiServer].flatMap({ KubernetesVersion($0.imageTag) }),
                version < readiness.destination
            else { continue }
            behind.append((master, live, version))
        }
        return behind.map(\.version).min()
    }

    /// Adds the feature gates of the ConfigMaps, each with the oldest version that uses it now.
    mutating func noteSharedGates(oldestKubelet: KubernetesVersion?) {
        let users = [
            (ConfigurationChange.Program.kubelet, sharedKubelet, oldestKubelet),
            (.kubeProxy, proxy, behind.map(\.version).min()),
        ]
        for case (let program, let settings?, let version?) in users {
            gates += UsedGate.settings(in: settings).sorted(by: <).map {
                UsedGate(name: $0, value: $1, place: .configuration(program), since: version)
            }
        }
    }

    /// Returns whether the new version's binaries were available for the check.
    func check(on masters: [Host], _ facts: any FactReader, _ readiness: inout Readiness) async -> Bool {
        var gates = gates
        var flags: [UsedFlag] = []
        for (master, live, version) in behind {
            checkKubeadmGates(since: version, &readiness)
            let written = await written(by: readiness.destination, for: live, on: master, facts, &readiness)
            if let written { warnOfLostMounts(from: live, to: written, &readiness) }
            for component in Self.components {
                for (name, values) in ((written ?? live)[component]?.flags ?? [:]).sorted(by: { $0.key < $1.key }) {
                    for value in values where name == "feature-gates" {
                        gates += UsedGate.all(inFlag: value, at: .controlPlane(component), since: version)
                    }
                    guard name != "feature-gates" else { continue }
                    flags.append(UsedFlag(component: component, name: name, values: values, since: version))
                }
            }
        }
        let objections = await objections(to: flags, gates, on: masters, facts, readiness.destination)
        for flag in flags { flag.check(objections, &readiness) }
        for gate in gates { check(gate, objections, &readiness) }
        return objections != nil
    }

    /// `kubeadm.keeps-settings` asks the old kubeadm, so it does not see a default that the new one no longer has.
    private func warnOfLostMounts(
        from live: NodeSettings.Value,
        to written: NodeSettings.Value,
        _ readiness: inout Readiness
    ) {
        for component in Self.components {
            guard let kept = written[component]?.volumes.map(\.mountPath) else { continue }
            for volume in live[component]?.volumes ?? [] where !kept.contains(volume.mountPath) {
                readiness.remark(
                    "kubeadm \(readiness.destination) does not mount \(volume.hostPath) into \(component.program); "
                        + "if you need that, add it with control-plane-settings"
                )
            }
        }
    }

    func checkProxyMode(since version: KubernetesVersion, _ readiness: inout Readiness) {
        guard let proxy else { return }
        let mode = proxy.fields["mode"] ?? ""
        if mode == "ipvs", readiness.destination.minor >= KubernetesRelease.firstDeprecatingIPVS {
            readiness.remark(
                "kube-proxy's mode ipvs is deprecated; control-plane-settings can change it to nftables or iptables"
            )
        }
        if mode.isEmpty, readiness.reaches(KubernetesRelease.firstNamingProxyMode, from: version) {
            readiness.remark(
                "kube-proxy has no mode, and its default is to change; the upgrade writes mode: iptables, as kubeadm does"
            )
        }
    }

    /// A kubelet that waits for a later minor version still gets the shared configuration, and must start with it after a reboot.
    func checkForWaitingKubelets(_ facts: any FactReader, _ readiness: inout Readiness) async {
        let shared = gates.filter { $0.place == .configuration(.kubelet) }
        guard !shared.isEmpty, let oldest = behind.min(by: { $0.version < $1.version }) else { return }
        let image = "\(registry)/kube-apiserver:\(oldest.version.tag)"
        let question = ProgramObjections(image: image, program: "kube-apiserver", flags: shared.map(\.flag))
        guard case .seen(let objections?) = await facts.look(at: question, on: oldest.master.name) else { return }
        for gate in shared {
            guard let reason = objections[gate.flag] else { continue }
            readiness.refuse(
                gate.name,
                "a kubelet of \(oldest.version.release) that waits for the last run would not start again: \(reason)",
                next: "until the last run, \(gate.remedy)"
            )
        }
    }

    /// The manifests that the new version's kubeadm would write; nil if that kubeadm is missing, or refuses the configuration.
    private func written(
        by version: KubernetesVersion,
        for live: NodeSettings.Value,
        on master: Host,
        _ facts: any FactReader,
        _ readiness: inout Readiness
    ) async -> NodeSettings.Value? {
        switch await facts.manifests(of: version, for: live, on: master, configuration) {
        case nil: return nil
        case .seen(let written): return written
        case .couldNotLook(let why):
            let text = "kubeadm \(version) cannot write manifests from today's kubeadm-config: \(why.event)"
            // The upgrade to an earlier minor version may migrate the configuration.
            if behind.contains(where: { version.minor - $0.version.minor > 1 }) {
                readiness.remark(text)
            } else {
                readiness.refuse("kubeadm-config", text, next: "kubectl -n kube-system edit configmap kubeadm-config")
            }
            return nil
        }
    }

    private func objections(
        to flags: [UsedFlag],
        _ gates: [UsedGate],
        on masters: [Host],
        _ facts: any FactReader,
        _ version: KubernetesVersion
    ) async -> Objections? {
        guard !flags.isEmpty || !gates.isEmpty, let master = masters.first else { return nil }
        var objections = Objections()
        for component in Self.components {
            let program = component.program
            let own = flags.filter { $0.component == component }
            // Checking one master's values is enough, because the masters differ only in addresses.
            let words =
                own.map(\.name).uniqued.flatMap { name in own.first { $0.name == name }?.words ?? [] }
                + gates.filter { $0.place.judge == program }.map(\.flag).uniqued
            let question = ProgramObjections(
                image: "\(registry)/\(program):\(version.tag)",
                program: program,
                flags: words
            )
            guard case .seen(let answer?) = await facts.look(at: question, on: master.name) else { return nil }
            objections[program] = answer
        }
        return objections
    }

    private func check(_ gate: UsedGate, _ objections: Objections?, _ readiness: inout Readiness) {
        let text: String
        if let removal = readiness.releases(after: gate.since).first(where: { $0.removedGates.contains(gate.name) }) {
            text = "\(gate.place.reader) of \(removal) does not start with the feature gate \(gate.name)"
        } else if let reason = objections?[gate.place.judge]?[gate.flag] {
            text =
                "\(gate.place.reader) of \(readiness.destination) does not start with \(gate.name)=\(gate.value): \(reason)"
        } else {
            return
        }
        readiness.refuse(gate.name, on: gate.place.host, text, next: gate.remedy)
    }

    private func checkKubeadmGates(since version: KubernetesVersion, _ readiness: inout Readiness) {
        let configuration = BlockYAML(configuration)
        for release in readiness.releases(after: version) {
            for gate in release.removedKubeadmGates where configuration["featureGates", gate] != nil {
                readiness.refuse(
                    gate,
                    "kubeadm \(release) refuses its feature gate \(gate)",
                    next: "remove it from featureGates: kubectl -n kube-system edit configmap kubeadm-config"
                )
            }
        }
    }
}

/// The error that a binary reports for a flag, by binary and flag.
private typealias Objections = [String: [String: String]]

private struct UsedFlag {
    let component: ControlPlaneSettings.Component
    let name: String
    let values: [String]
    let since: KubernetesVersion

    var words: [String] { values.map { "--\(name)=\($0)" } }

    func check(_ objections: Objections?, _ readiness: inout Readiness) {
        let program = component.program
        let releases = readiness.releases(after: since)
        let place = "\(component.rawValue).flags.\(name)"
        let unset = "put \(name) into \(component.rawValue).remove of a settings file, and \(UsedSettings.apply)"
        if let removal = releases.first(where: { $0.removedFlags[program]?.contains(name) == true }) {
            readiness.refuse(name, "\(program) of \(removal) does not start with --\(name)", next: unset)
        } else if let reason = words.lazy.compactMap({ objections?[program]?[$0] }).first {
            readiness.refuse(
                name,
                "\(program) of \(readiness.destination) does not start with --\(name): \(reason)",
                next: unset
            )
        }
        for release in releases {
            if let warning = release.warningsByFlag[program]?[name] {
                readiness.remark("\(program) of \(release) \(warning)")
            }
        }
        guard name == "runtime-config" else { return }
        let keys = values.joined(separator: ",").split(separator: ",").map { String($0).replacing(/=.*/, with: "") }
        for release in releases {
            for api in release.removedAPIs where keys.contains(where: { $0 == api || $0.hasPrefix(api + "/") }) {
                readiness.refuse(
                    api,
                    "\(program) of \(release) no longer has \(api), which --runtime-config names",
                    next: "remove it from \(place) in a settings file, and \(UsedSettings.apply)"
                )
            }
        }
    }
}

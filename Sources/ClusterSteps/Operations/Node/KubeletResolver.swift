import ClusterModel
import RunEngine

/// The file from which a kubelet takes the name servers of its pods.
///
/// Without it no pod starts, not even a static one. A cluster that was made on Ubuntu names that of systemd-resolved, which other
/// distributions lack.
struct KubeletResolver {
    /// Empty if there is none, or if only kubeadm or the kubelet can tell which it is.
    let path: String

    /// A flag wins over kubeadm's patches, which are texts by path, and those over the configuration.
    init(in configuration: String, patches: [String: String] = [:], flags: KubeletUnitFlags) {
        let named =
            Self.path(inFlags: flags) ?? Self.path(inPatches: patches) ?? BlockYAML(configuration)["resolvConf"] ?? ""
        path = named.hasPrefix("/") && !named.contains("$") ? named : ""
    }

    /// That of a host that is about to join.
    init(joining target: StepTarget, through api: KubernetesAPI, _ facts: any FactReader) async throws {
        let configuration = try await ConfigMapText.kubelet(api).read(facts)
        let flags = KubeletUnitFlags(
            among: try await facts.read(KubeletUnitFlags.files, on: target.name),
            manager: try await UnboundFacts(facts).read(KubernetesPackages(), on: target.name).manager
        )
        do {
            let patches = try await KubeadmPatches(for: target, facts)?.texts ?? [:]
            self.init(in: configuration, patches: patches, flags: flags)
        } catch is OperatorMessage {
            // It is `node.join` that needs the patches, and says why they cannot be had.
            self.init(in: "", flags: flags)
        }
    }

    private static func path(inFlags flags: KubeletUnitFlags) -> String? {
        let values = flags.values(of: "resolv-conf")
        if values.isEmpty, !flags.values(of: "config-dir").isEmpty { return "" }
        return values.count > 1 ? "" : values.first
    }

    /// kubeadm applies them in the order of their names.
    private static func path(inPatches texts: [String: String]) -> String? {
        let ofKubelet = texts.filter { $0.key.contains(#//kubeletconfiguration[^/]*\.(?:yaml|json)$/#) }
        let lines = ofKubelet.sorted { $0.key < $1.key }.flatMap(\.value.lines).filter(BlockYAML.isCode)
        guard let last = lines.last(where: { $0.contains("resolvConf") }) else { return nil }
        // An operation of a JSON patch does not match.
        return last.firstMatch(of: /resolvConf["']?\s*:\s*["']?([^\s"',}]*)/).map { String($0.1) } ?? ""
    }

    func require(on host: HostName, _ facts: any FactReader) async throws {
        guard !path.isEmpty, try await facts.read(FileDigests([path]), on: host).isEmpty else { return }
        throw OperatorMessage.refusal(
            "its kubelet would start no pod: resolvConf is \(path), which this host lacks",
            next: path.hasPrefix("/run/systemd/resolve/")
                ? "install systemd-resolved on \(host), and: systemctl enable --now systemd-resolved"
                : "write that file on \(host), with its name servers"
        )
    }
}

import ClusterModel
import RunEngine

/// The file from which a kubelet takes the name servers of its pods.
///
/// Without this file no pod starts, not even a static one. A cluster that was created on Ubuntu names the file of systemd-resolved, which
/// other distributions lack.
struct KubeletResolver {
    /// Empty if there is no such file, or if only kubeadm or the kubelet can determine it.
    let path: String

    /// A flag overrides kubeadm's patches (texts by path), and the patches override the configuration.
    init(in configuration: String, patches: [String: String] = [:], flags: KubeletUnitFlags) {
        let named =
            Self.path(inFlags: flags) ?? Self.path(inPatches: patches) ?? BlockYAML(configuration)["resolvConf"] ?? ""
        path = named.hasPrefix("/") && !named.contains("$") ? named : ""
    }

    /// The resolver file of a host that is about to join.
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
            // `node.join` needs the patches, and reports why they are not available.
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

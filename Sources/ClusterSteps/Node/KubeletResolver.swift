import ClusterModel
import RunEngine

/// The file from which a kubelet takes the name servers of its pods.
///
/// Without it no pod starts, not even a static one. A cluster that was made on Ubuntu names that of systemd-resolved, which other
/// distributions lack.
struct KubeletResolver {
    /// Empty if there is none, or if only kubeadm or the kubelet can tell which it is.
    let path: String

    /// Files and folders that give the kubelet its flags.
    static let placesOfFlags = [
        "/var/lib/kubelet/kubeadm-flags.env", "/etc/default/kubelet", "/etc/sysconfig/kubelet",
        "/etc/systemd/system/kubelet.service.d",
    ]

    /// A flag wins over kubeadm's patches, and those over the configuration.
    ///
    /// - Parameters:
    ///   - configuration: the text of a KubeletConfiguration
    ///   - patches: texts by path
    ///   - flags: the texts of the files in `placesOfFlags`
    init(in configuration: String, patches: [String: String] = [:], flags: [String]) {
        let named =
            Self.path(inFlags: flags) ?? Self.path(inPatches: patches) ?? BlockYAML(configuration)["resolvConf"] ?? ""
        path = named.hasPrefix("/") && !named.contains("$") ? named : ""
    }

    /// That of a host that is about to join.
    init(joining target: StepTarget, through api: KubernetesAPI, _ facts: any FactReader) async throws {
        let configuration = try await ConfigMapText.kubelet(api).read(facts)
        var question = FileTexts(Self.placesOfFlags, isReliedOn: false)
        question.takesAnyBytes = true
        let flags = try await facts.read(question, on: target.name)
        do {
            let patches = try await KubeadmPatches(for: target, facts)?.texts ?? [:]
            self.init(in: configuration, patches: patches, flags: Array(flags.values))
        } catch is OperatorMessage {
            // It is `node.join` that needs the patches, and says why they cannot be had.
            self.init(in: "", flags: Array(flags.values))
        }
    }

    private static func path(inFlags texts: [String]) -> String? {
        let words = texts.flatMap(\.lines).filter(BlockYAML.isCode).asText
        if words.contains("--config-dir") { return "" }
        let values = Set(words.matches(of: /--resolv-conf[= ]["']?([^\s"']*)/).map { String($0.1) })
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

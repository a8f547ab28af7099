import ClusterModel

/// The manifest of a static pod of kube-vip that carries the API's VIP.
///
/// It may contain a password for BGP, so no plan shows it.
struct KubeVIPManifest {
    private(set) var text: String
    private var pod: JSONValue

    /// Nil for any other file.
    init?(_ text: String) {
        guard let pod = try? JSONValue(yaml: text)["spec"] else { return nil }
        (self.text, self.pod) = (text, pod)
        guard ["1", "t", "true"].contains(setting("cp_enable")?.lowercased()) else { return nil }
    }

    /// The value of one of its environment variables; nil also where the kubelet fills that in.
    func setting(_ name: String) -> String? { variable(name)?["value"]?.stringValue }

    /// Whether it takes its leases under a name from its command line.
    ///
    /// The variable `vip_nodename` would override that flag.
    var isNamedByFlag: Bool {
        let words = ["command", "args"].flatMap { container?[$0]?.arrayValue ?? [] }.compactMap(\.stringValue)
        return variable("vip_nodename") == nil && words.contains { $0.contains("--nodeName") }
    }

    private var container: JSONValue? {
        pod["containers"]?.arrayValue?.first { $0["image"]?.stringValue?.contains("kube-vip") == true }
    }

    private func variable(_ name: String) -> JSONValue? {
        container?["env"]?.arrayValue?.first { $0["name"]?.stringValue == name }
    }

    /// The files and folders of the host that it mounts.
    var hostPaths: [String] { (pod["volumes"]?.arrayValue ?? []).compactMap { $0["hostPath", "path"]?.stringValue } }

    /// Changes a setting that the manifest has; all other lines keep their bytes.
    mutating func set(_ name: String, to value: String) throws(OperatorMessage) {
        try edit { text in
            text.replacing(/(name: *["']?(\w+)["']? *\R *value: *)[^\r\n]*/) {
                $0.2 == name ? $0.1 + BlockYAML.quoted(value) : $0.0
            }
        }
        guard setting(name) == value else { throw .refusal("its \(name) is not on a line of its own") }
    }

    mutating func edit(_ change: (String) -> String) throws(OperatorMessage) {
        text = change(text)
        pod = try JSONValue(yaml: text)["spec"] ?? .null
    }
}

import ClusterModel
import RunEngine

extension ControlPlaneSettings.Component {
    var program: String {
        switch self {
        case .etcd: "etcd"
        case .apiServer: "kube-apiserver"
        case .controllerManager: "kube-controller-manager"
        case .scheduler: "kube-scheduler"
        }
    }

    func manifest(in paths: ClusterPaths) -> String { "\(paths.kubernetes)/manifests/\(program).yaml" }
}

extension ControlPlaneSettings.Part {
    /// A static pod with these settings.
    ///
    /// It is edited, not written again by kubeadm, so that patches and changes made by hand stay.
    func applied(toManifest text: String) throws -> String {
        var pod = BlockYAML(text)
        try pod.edit(["spec", "containers", "command"]) { entries in
            guard !entries.isEmpty else {
                throw OperatorMessage.refusal("the manifest of \(component.program) has no command")
            }
            setFlags(
                in: &entries,
                read: { Self.flag(BlockYAML.scalar($0.first(where: BlockYAML.isCode) ?? "")) },
                write: { ["- " + Self.plain("--\($0)=\($1)")] }
            )
        }
        try pod.edit(["spec", "containers", "volumeMounts"]) { entries in
            setVolumes(in: &entries, isSame: Self.isMounted) {
                ["- mountPath: \(Self.plain($0.mountPath))"] + Self.tail($0)
            }
        }
        try pod.edit(["spec", "volumes"]) { entries in
            setVolumes(
                in: &entries,
                isSame: { $0["hostPath", "path"] == $1.hostPath },
                write: { ["- hostPath:", "    path: \(Self.plain($0.hostPath))", "  name: \($0.name)"] }
            )
        }
        return pod.text
    }

    /// kubeadm's ClusterConfiguration with these settings; `extraArgs` is a mapping in v1beta3, and a list since v1beta4.
    func applied(toConfiguration text: String) throws -> String {
        var configuration = BlockYAML(text)
        let path = component == .etcd ? ["etcd", "local"] : [component.rawValue]
        let isMapping = configuration["apiVersion"] == "kubeadm.k8s.io/v1beta3"
        try configuration.edit(path + ["extraArgs"]) { entries in
            setFlags(in: &entries) { entry in
                let name = isMapping ? String(entry[0].prefix { $0 != ":" }) : BlockYAML(entry)["name"] ?? ""
                return (name, BlockYAML(entry)[isMapping ? name : "value"] ?? "")
            } write: {
                isMapping ? ["\($0): \(BlockYAML.quoted($1))"] : ["- name: \($0)", "  value: \(BlockYAML.quoted($1))"]
            }
        }
        try configuration.edit(path + ["extraVolumes"]) { entries in
            setVolumes(
                in: &entries,
                isSame: { Self.isMounted($0, $1) && $0["hostPath"] == $1.hostPath },
                write: {
                    ["- hostPath: \(Self.plain($0.hostPath))", "  mountPath: \(Self.plain($0.mountPath))"]
                        + Self.tail($0)
                }
            )
        }
        return configuration.text
    }

    private func setFlags(
        in entries: inout [BlockYAML.Entry],
        read: (BlockYAML.Entry) -> (name: String, value: String),
        write: (String, String) -> BlockYAML.Entry
    ) {
        entries.removeAll { removedFlags.contains(read($0).name) }
        for (name, value) in flags.sorted(by: <)
        where entries.map(read).filter({ $0.name == name }).map(\.value) != [value] {
            let place = entries.firstIndex { read($0).name == name } ?? entries.endIndex
            entries.removeAll { read($0).name == name }
            entries.insert(write(name, value), at: place)
        }
    }

    private func setVolumes(
        in entries: inout [BlockYAML.Entry],
        isSame: (BlockYAML, ControlPlaneSettings.Volume) -> Bool,
        write: (ControlPlaneSettings.Volume) -> BlockYAML.Entry
    ) {
        for volume in volumes {
            if let place = entries.firstIndex(where: { BlockYAML($0)["name"] == volume.name }) {
                if !isSame(BlockYAML(entries[place]), volume) { entries[place] = write(volume) }
            } else {
                entries.append(write(volume))
            }
        }
    }

    private static func flag(_ word: String) -> (name: String, value: String) {
        guard word.hasPrefix("--") else { return ("", "") }
        return (String(word.dropFirst(2).prefix { $0 != "=" }), String(word.drop { $0 != "=" }.dropFirst()))
    }

    private static func isMounted(_ entry: BlockYAML, _ volume: ControlPlaneSettings.Volume) -> Bool {
        entry["mountPath"] == volume.mountPath && (entry["readOnly"] == "true") == volume.readOnly
    }

    private static func tail(_ volume: ControlPlaneSettings.Volume) -> [String] {
        ["  name: \(volume.name)"] + (volume.readOnly ? ["  readOnly: true"] : [])
    }

    /// A flag or a path, in quotes only where YAML needs them.
    private static func plain(_ text: String) -> String {
        text.hasSuffix(":") || text.contains(where: \.isWhitespace) ? BlockYAML.quoted(text) : text
    }
}

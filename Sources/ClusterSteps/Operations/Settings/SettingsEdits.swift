import ClusterModel
import RunEngine

extension ControlPlaneSettings.Part {
    /// A static pod with these settings.
    ///
    /// It is edited, not written again by kubeadm, so that patches and changes made by hand stay.
    func applied(toManifest text: String) throws -> String {
        var pod = BlockYAML(text)
        try setFlags(in: &pod)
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
        try requireEffect(from: text, to: pod.text)
        return pod.text
    }

    /// A flag is changed where it stands.
    ///
    /// `args` follow `command`, so a flag that is there has the last word.
    private func setFlags(in pod: inout BlockYAML) throws {
        func read(_ entry: BlockYAML.Entry) -> (name: String, value: String) {
            Self.flag(BlockYAML.scalar(entry.first(where: BlockYAML.isCode) ?? ""))
        }
        let command = ["spec", "containers", "command"]
        let arguments = ["spec", "containers", "args"]
        guard try !pod.entries(command).isEmpty else {
            throw OperatorMessage.refusal("the manifest of \(component.program) has no command")
        }
        let inArguments = Set(try pod.entries(arguments).map { read($0).name })
        for path in [command, arguments] {
            let here = allFlags.filter { inArguments.contains($0.key) == (path == arguments) }
            let gone = removedFlags + allFlags.keys.filter { here[$0] == nil }
            try pod.edit(path) { entries in
                Self.set(here, removing: gone, in: &entries, read: read) { ["- " + Self.plain("--\($0)=\($1)")] }
            }
        }
    }

    /// The edit goes by lines, so a YAML parser reads back that exactly the wanted flags have changed.
    private func requireEffect(from old: String, to new: String) throws {
        let before = try ComponentSettings(manifest: old, program: component.program)
        let after = try ComponentSettings(manifest: new, program: component.program)
        let places = after.volumes.map(\.mountPath)
        if let twice = places.first(where: { place in places.count { $0 == place } > 1 }) {
            throw OperatorMessage.refusal(
                "\(component.program) would have two mounts at \(twice)",
                next: "give the volume the name that it has in the manifest"
            )
        }
        let wanted = before.flags.filter { !removedFlags.contains($0.key) }.merging(allFlags) { $1 }
        guard after.flags != wanted || after.fields["command"] != before.fields["command"] else { return }
        throw OperatorMessage.refusal(
            "the flags in the manifest of \(component.program) are written in a way that cannot be edited",
            next: "write each as --name=value, on a line of its own, in the first container"
        )
    }

    /// kubeadm's ClusterConfiguration with these settings; `extraArgs` is a mapping in v1beta3, and a list since v1beta4.
    func applied(toConfiguration text: String) throws -> String {
        var configuration = BlockYAML(text)
        let path = component == .etcd ? ["etcd", "local"] : [component.rawValue]
        let isMapping = configuration["apiVersion"] == "kubeadm.k8s.io/v1beta3"
        if isMapping, let name = repeatedFlags?.keys.min() {
            throw OperatorMessage.refusal(
                "kubeadm-config is v1beta3, which cannot repeat --\(name)",
                next: "upgrade to 1.31 or later first"
            )
        }
        try configuration.edit(path + ["extraArgs"]) { entries in
            Self.set(allFlags, removing: removedFlags, in: &entries) { entry in
                let name = isMapping ? String(entry[0].prefix { $0 != ":" }) : BlockYAML(entry)["name"] ?? ""
                return (name, BlockYAML(entry)[isMapping ? name : "value"] ?? "")
            } write: {
                isMapping ? ["\($0): \(BlockYAML.quoted($1))"] : ["- name: \($0)", "  value: \(BlockYAML.quoted($1))"]
            }
        }
        try configuration.edit(path + ["extraVolumes"]) { entries in
            // kubeadm would write both, and a pod with two mounts at one path is invalid.
            entries.removeAll { entry in
                volumes.contains {
                    BlockYAML(entry)["mountPath"] == $0.mountPath && BlockYAML(entry)["name"] != $0.name
                }
            }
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

    private static func set(
        _ flags: [String: [String]],
        removing removed: [String],
        in entries: inout [BlockYAML.Entry],
        read: (BlockYAML.Entry) -> (name: String, value: String),
        write: (String, String) -> BlockYAML.Entry
    ) {
        entries.removeAll { removed.contains(read($0).name) }
        for (name, values) in flags.sorted(by: { $0.key < $1.key })
        where entries.map(read).filter({ $0.name == name }).map(\.value) != values {
            let place = entries.firstIndex { read($0).name == name } ?? entries.endIndex
            entries.removeAll { read($0).name == name }
            entries.insert(contentsOf: values.map { write(name, $0) }, at: place)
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

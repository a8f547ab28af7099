package import ClusterModel
import YAMLParser

/// Reads files of control plane settings, format 1; the format is specified in Docs/Settings.md.
package enum SettingsLoader {
    /// Reads the bytes of a file; all its problems are in the error.
    package static func load(_ bytes: [UInt8], path: String) throws(InvalidManifest) -> ControlPlaneSettings {
        let log = ProblemLog(SourceText(bytes, path: path))
        var parts: [ControlPlaneSettings.Part] = []
        var changes: [ConfigurationChange] = []
        if let top = topSection(log), checkFormat(top) {
            parts = ControlPlaneSettings.Component.allCases.compactMap { component in
                top.section(component.rawValue).map { part(component, $0) }
            }
            changes = ConfigurationChange.Program.allCases.compactMap { program in
                top.section(program.rawValue).flatMap { ConfigurationChange(program, $0) }
            }
            top.finish()
        }
        guard !log.hasErrors else { throw log.refusal() }
        return ControlPlaneSettings(parts: parts, changes: changes)
    }

    private static func part(
        _ component: ControlPlaneSettings.Component,
        _ section: Section
    ) -> ControlPlaneSettings.Part {
        let log = section.log
        var part = ControlPlaneSettings.Part(component)
        for entry in section.section("flags")?.allEntries() ?? [] {
            check(flag: entry.key, at: entry.keyMark, log)
            if let values = values(of: entry, log) { part.set(entry.key, to: values) }
        }
        for flag in section.strings("remove") {
            check(flag: flag.value, at: flag.mark, log)
            if part.allFlags[flag.value] != nil { log.error("'\(flag.value)' is both set and removed", at: flag.mark) }
            part.removedFlags.append(flag.value)
        }
        for entry in section.section("files")?.allEntries() ?? []
        where isHostPath(Located(value: entry.key, mark: entry.keyMark), section.name("files"), log: log) {
            part.files[entry.key] = log.string(entry.value, entry.key)?.value
        }
        // kubeadm has no extra volumes for etcd, and would drop them at the next upgrade.
        if component != .etcd {
            part.volumes = section.list("volumes").compactMap {
                Section($0, path: section.name("volumes"), log: log).map(volume)
            }
        }
        section.finish()
        return part
    }

    /// A list stands for a flag that is given once for each value.
    private static func values(of entry: YAMLEntry, _ log: ProblemLog) -> [String]? {
        var nodes = [entry.value]
        if case .sequence(let items) = entry.value.content, !items.isEmpty { nodes = items }
        var values: [String] = []
        for node in nodes {
            guard case .scalar(let text, _) = node.content, !node.isNothing, !text.contains(where: \.isNewline) else {
                log.error(
                    "'\(entry.key)' expects a value on one line",
                    at: node.mark,
                    suggestion: "a list of such values repeats the flag; 'remove' takes it out"
                )
                return nil
            }
            values.append(text)
        }
        return values
    }

    private static func check(flag: String, at mark: Mark, _ log: ProblemLog) {
        if !isSafeName(flag) {
            log.error(
                "'\(flag.shortened)' is not a valid flag name",
                at: mark,
                suggestion: "write it without dashes in front"
            )
        }
        if ControlPlaneSettings.flagsOfOneHost.contains(flag) {
            log.error("'\(flag)' belongs to one master, and cannot be set for all", at: mark)
        }
    }

    private static func volume(_ section: Section) -> ControlPlaneSettings.Volume {
        func path(_ key: String, required: Bool) -> String? {
            section.string(key, required: required).flatMap {
                isHostPath($0, section.name(key), log: section.log) ? $0.value : nil
            }
        }
        var volume = ControlPlaneSettings.Volume()
        if let name = section.string("name", required: true) {
            if !isSafeName(name.value) {
                section.log.error("'\(name.value.shortened)' is not a valid volume name", at: name.mark)
            }
            volume.name = name.value
        }
        volume.hostPath = path("hostPath", required: true) ?? ""
        volume.mountPath = path("mountPath", required: false) ?? volume.hostPath
        volume.readOnly = section.boolean("readOnly")?.value ?? true
        section.finish()
        return volume
    }
}

import ClusterModel

/// What becomes of a node's configuration when a newer containerd migrates it.
///
/// containerd does that at every start, and only logs the settings that it drops.
struct RuntimeComparison {
    /// Something that the node relies on, under the name by which an operator accepts its loss.
    struct Loss: Hashable {
        let name: String
        let text: String
    }

    /// Values that 2.0 still migrates, but cannot run; with what takes their place.
    ///
    /// Source: containerd's RELEASES.md, "Deprecated features".
    private static let removedValues = [
        "io.containerd.runtime.v1.linux": "io.containerd.runc.v2", "io.containerd.runc.v1": "io.containerd.runc.v2",
        "aufs": "overlayfs",
    ]
    /// Features that no configuration shows, by their id in `ctr deprecations list`, with the release that removes them.
    private static let removedFeatures = [
        "pull-schema-1-image": ProgramVersion(2, 0, 0), "cri-api-v1alpha2": ProgramVersion(2, 0, 0),
        "restart-logpath": ProgramVersion(2, 0, 0), "go-plugin-library": ProgramVersion(2, 1, 0),
    ]

    let defaults: ContainerdConfiguration
    let old: ContainerdConfiguration
    let new: ContainerdConfiguration
    let version: ProgramVersion

    static func losses(ofDeprecated used: [String], in version: ProgramVersion) -> [Loss] {
        used.filter { removedFeatures[$0].map { version >= $0 } ?? false }.map {
            Loss(name: $0, text: "\($0) is gone, and something on this node still uses it")
        }
    }

    private func isOwn(_ name: String) -> Bool { old[name] != defaults[name] }

    var losses: [Loss] {
        var losses: [Loss] = []
        for name in old.values.keys.sorted() where isOwn(name) {
            if old[name] != new[name] {
                let fate = new.values[name] == nil ? "is dropped" : "becomes \(new.shown(name))"
                losses.append(Loss(name: name, text: "\(name) (\(old.shown(name))) \(fate)"))
            } else if version.major >= 2, name.hasPrefix("cri."), let successor = Self.removedValues[old[name]] {
                losses.append(Loss(name: name, text: "\(name) is \(old[name]), which is gone: use \(successor)"))
            }
        }
        // 2.2.0 and 2.2.1 give config_path a default, and then load no CRI plugin beside mirrors.
        let hasMirrors = new.values.keys.contains { $0.hasPrefix("cri.registry.mirrors.") }
        if hasMirrors, !new["cri.registry.config_path"].isEmpty {
            let text = "cri.registry.mirrors cannot be used with config_path: move them into hosts.toml files"
            losses.append(Loss(name: "cri.registry.mirrors", text: text))
        }
        return losses
    }

    /// Settings that the node leaves to containerd, and that the new one chooses differently.
    var otherDefaults: [String] {
        old.values.keys.sorted()
            .filter { !isOwn($0) && new.values[$0] != nil && old[$0] != new[$0] }
            .map { "\($0) \(new.shown($0))" }
    }
}

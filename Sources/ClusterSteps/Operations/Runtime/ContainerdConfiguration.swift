import ClusterModel

/// What `containerd config dump` prints, by names that stay the same from one version of the configuration to the next.
///
/// A dump is machine-written, with one value per line, so no full TOML parser is needed. Sources: `migrateConfig` of
/// containerd's CRI plugins, and `serviceMigrate` of its server.
struct ContainerdConfiguration {
    /// Version 3 splits the CRI plugin into these.
    private static let partsOfCRI = ["io.containerd.cri.v1.images", "io.containerd.cri.v1.runtime"]
    private static let renamed = [
        "cri.sandbox_image": "cri.pinned_images.sandbox",
        "cri.containerd.snapshotter": "cri.snapshotter",
        "cri.containerd.disable_snapshot_annotations": "cri.disable_snapshot_annotations",
        "cri.containerd.discard_unpacked_layers": "cri.discard_unpacked_layers",
        "cri.cni.bin_dir": "cri.cni.bin_dirs",
        "grpc.tcp_address": "grpc-tcp.address", "grpc.tcp_tls_ca": "grpc-tcp.tls_ca",
        "grpc.tcp_tls_cert": "grpc-tcp.tls_cert", "grpc.tcp_tls_key": "grpc-tcp.tls_key",
        "metrics.grpc_histogram": "grpc-prometheus.grpc_histogram",
    ]
    /// A runtime without a sandboxer has `podsandbox`.
    private static let unset: Set = ["", "0", "0s", "false", "podsandbox"]

    /// Without quotes and brackets; a value that says nothing is empty.
    private(set) var values: [String: String] = [:]

    init(dump lines: [String]) {
        var table: [String] = []
        for line in lines.map({ $0.drop { $0 == " " } }) {
            if line.hasPrefix("[") {
                table = Self.keys(in: line)
            } else if let equals = line.firstRange(of: " = ") {
                let name = Self.name(table + Self.keys(in: line[..<equals.lowerBound]))
                let value = line[equals.upperBound...].filter { !"\"'[]".contains($0) }
                // A setting that has moved may still appear, empty, in its old place.
                let known = [values[name] ?? "", value].filter { !Self.unset.contains($0) }
                values[name] = known.uniqued.listed
            }
        }
        values["version"] = nil
        values["imports"] = nil
    }

    private static func keys(in text: Substring) -> [String] {
        text.matches(of: /"([^"]*)"|'([^']*)'|([A-Za-z0-9_-]+)/).map { String($0.1 ?? $0.2 ?? $0.3 ?? "") }
    }

    /// A plugin is called by the last word of its id, because the words before that change.
    private static func name(_ path: [String]) -> String {
        var path = path
        if path.count > 1, path[0] == "plugins" {
            let plugin = partsOfCRI.contains(path[1]) ? "cri" : String(path[1].split(separator: ".").last ?? "")
            path.replaceSubrange(0...1, with: [plugin])
        }
        let name = path.joined(separator: ".").replacing(/\.sandbox_mode$/, with: ".sandboxer")
        return renamed[name] ?? name
    }

    subscript(name: String) -> String { values[name] ?? "" }

    /// A value for messages, which must hold no credential.
    func shown(_ name: String) -> String {
        if name.contains(/(?i)auth|header|password|secret|token|env/) { return "(not shown)" }
        return self[name].isEmpty ? "unset" : self[name]
    }
}

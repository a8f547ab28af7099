import ClusterModel
import RunEngine

/// The container runtimes of a host, and what its kubelet expects of one.
struct ContainerRuntime: Fact {
    static let name = "host.runtime"

    init() {}

    enum Kind: String, Codable, Sendable, Hashable, CaseIterable {
        case containerd, crio, dockerd

        var displayName: String {
            switch self {
            case .containerd: "containerd"
            case .crio: "CRI-O"
            case .dockerd: "cri-dockerd"
            }
        }

        var unit: String { self == .dockerd ? "cri-docker" : rawValue }

        init?(path: String) {
            if path.contains("containerd") {
                self = .containerd
            } else if path.contains("crio") {
                self = .crio
            } else if path.contains("dockerd") {
                self = .dockerd
            } else {
                return nil
            }
        }
    }

    struct Socket: Codable, Sendable, Hashable {
        let path: String
        let kind: Kind
        /// Whether a client, crictl or containerd's ctr, is installed and has queried the socket.
        let wasAsked: Bool
        /// The client's error if it gets no answer.
        let complaint: String?
        /// True where containerd runs, but its CRI plugin is disabled or did not load; else nil.
        var lacksCRI: Bool?
        let version: ProgramVersion?
        /// `systemd` or `cgroupfs`; nil when the runtime does not say.
        let driver: String?
    }

    struct UnitState: Codable, Sendable, Hashable {
        let isActive: Bool
        let isEnabled: Bool
    }

    struct Value: Codable, Sendable, Hashable {
        let hasKubelet: Bool
        let kubelet: ProgramVersion?
        /// A path, by the kubelet's flags, else its configuration.
        let endpoint: String?
        let kubeletDriver: String
        let sockets: [Socket]
        /// By name, without `.service`; only units that exist.
        let unitStates: [String: UnitState]
    }

    /// Changes nothing; each question ends after a second or two.
    var command: RemoteCommand {
        RemoteCommand(Script.containerRuntime).using(.kubelet, .versions)
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        var settings: [String: String] = [:]
        for row in try output.rows("configuration") where row.count == 2 {
            settings[row[0].replacing(":", with: "")] = row[1].filter { $0 != "\"" && $0 != "'" }
        }
        for line in try output.lines("flags") {
            guard let equals = line.firstIndex(of: "=") else { continue }
            let name = line[..<equals].contains("endpoint") ? "containerRuntimeEndpoint" : "cgroupDriver"
            settings[name] = String(line[line.index(after: equals)...])
        }
        let drivers: [Kind: String?] = [
            .containerd: Self.containerdDriver(try output.lines("containerd")),
            .crio: try output.lines("crio").last { $0.contains("cgroup_manager") }.map(Self.quoted) ?? "systemd",
            .dockerd: try output.lines("docker").first,
        ]
        let versions: [Kind: ProgramVersion?] = [
            .containerd: try output.lines("containerd").first.flatMap(ProgramVersion.init(in:)),
            .crio: try output.lines("crio").lazy.compactMap(ProgramVersion.init(in:)).first,
        ]
        let asked = try output.rows("crictl")
        let sockets = try output.lines("sockets").compactMap { path -> Socket? in
            guard let kind = Kind(path: path) else { return nil }
            let row = asked.first { $0.first == path && $0.count >= 2 }
            let reply = row.map { $0.dropFirst(2).joined(separator: " ") } ?? ""
            let isSilent = row.map { $0[1] == "silent" } ?? false
            return Socket(
                path: path,
                kind: kind,
                wasAsked: row != nil,
                complaint: isSilent ? (reply.isEmpty ? "no answer in time" : Self.message(reply)) : nil,
                lacksCRI: row?[1] == "without-cri" ? true : nil,
                version: (isSilent ? nil : ProgramVersion(in: reply)) ?? versions[kind].flatMap { $0 },
                driver: drivers[kind].flatMap { $0 }
            )
        }
        let kubelet = try output.lines("kubelet")
        // kubeadm writes systemd where nothing is said; a kubelet without that takes cgroupfs.
        let standard = try output.lines("configuration").contains("present") ? "cgroupfs" : "systemd"
        return Value(
            hasKubelet: !kubelet.isEmpty,
            kubelet: kubelet.lazy.compactMap(ProgramVersion.init(in:)).first,
            endpoint: Self.path(settings["containerRuntimeEndpoint"] ?? ""),
            kubeletDriver: settings["cgroupDriver"].flatMap { $0.isEmpty ? nil : $0 } ?? standard,
            sockets: sockets,
            unitStates: Self.units(try output.rows("units"))
        )
    }

    /// `unix:///run/containerd/containerd.sock`, also below `/var/run`, which is `/run`.
    private static func path(_ endpoint: String) -> String? {
        let path = endpoint.replacing("unix://", with: "")
        guard !path.isEmpty else { return nil }
        return path.hasPrefix("/var/run/") ? String(path.dropFirst(4)) : path
    }

    private static func quoted(_ line: String) -> String {
        line.split(separator: "=", maxSplits: 1).last.map { $0.filter { !"\"' ".contains($0) } } ?? ""
    }

    /// The driver of the runtime that containers get when nothing else is asked for; containerd's own default is cgroupfs.
    static func containerdDriver(_ lines: [String]) -> String? {
        // A line of the configuration stands behind a colon: it may itself be a heading in brackets.
        guard lines.count > 1 else { return nil }
        let standard = lines.first { $0.contains("default_runtime_name") }.map(quoted) ?? "runc"
        var current = ""
        for line in lines {
            if let range = line.firstRange(of: "runtimes."), line.contains(".options]") {
                current = String(line[range.upperBound...].prefix { $0 != "." })
            } else if line.contains("SystemdCgroup"), current == standard {
                return quoted(line) == "true" ? "systemd" : "cgroupfs"
            }
        }
        return "cgroupfs"
    }

    /// Rows of `Id=… LoadState=… ActiveState=… UnitFileState=…`, in any order.
    private static func units(_ rows: [[String]]) -> [String: UnitState] {
        var states: [String: UnitState] = [:]
        for row in rows {
            var words: [String: String] = [:]
            for word in row {
                let parts = word.split(separator: "=", maxSplits: 1).map(String.init)
                if parts.count == 2 { words[parts[0]] = parts[1] }
            }
            guard let id = words["Id"], words["LoadState"] == "loaded" else { continue }
            states[id.replacing(".service", with: "")] = UnitState(
                isActive: words["ActiveState"] == "active",
                isEnabled: ["enabled", "enabled-runtime", "static", "alias", "linked", "generated"]
                    .contains(words["UnitFileState"] ?? "")
            )
        }
        return states
    }

    /// What a line of crictl's log says, without its time: `time="…" level=fatal msg="…"`.
    private static func message(_ line: String) -> String {
        guard let start = line.firstRange(of: "msg=\"") else { return line }
        let rest = line[start.upperBound...]
        return String(rest.hasSuffix("\"") ? rest.dropLast() : rest).replacing("\\\"", with: "'")
    }

    /// What runs just now, and how a runtime complains, is not relied upon.
    func bound(_ value: Value) throws -> JSONValue? {
        try JSONValue(encoding: [
            "endpoint": [value.endpoint ?? "", value.kubeletDriver],
            "sockets": value.sockets.map { "\($0.path) \($0.driver ?? "")" },
        ])
    }
}

import ClusterModel
import RunEngine

/// The settings of a control plane static pod or a kubelet; the only parser of these files on the admin machine.
struct ComponentSettings: Codable, Sendable, Hashable {
    /// The HTTP request of a probe.
    struct Request: Codable, Sendable, Hashable {
        let scheme: String
        /// Nil for the pod's address, which is the node's.
        let host: String?
        let port: Int
        let path: String

        func url(on node: Host) -> String { "\(scheme)://\((host ?? node.clusterAddress).withPort(port))\(path)" }
    }

    /// From `command` and `args`, by name; a flag that is repeated has its values in order.
    private(set) var flags: [String: [String]] = [:]
    /// What is mounted from the host.
    private(set) var volumes: [ControlPlaneSettings.Volume] = []
    /// All else by name, such as `resources` or `maxPods`, as JSON.
    ///
    /// A value that may be a credential is stored as a digest.
    private(set) var fields: [String: String] = [:]
    /// The kubelet's liveness request, which needs no credentials; nil if the probe is of another kind.
    private(set) var liveness: Request?
    /// The same for readiness; a pod without such a probe is ready for as long as it passes its liveness probe.
    private(set) var readiness: Request?
    /// The API server's `ADDRESS:PORT`, from the annotation that kubeadm reads.
    private(set) var endpoint: String?
    private(set) var imageTag = ""

    /// Reads a KubeletConfiguration.
    init(kubelet text: String) throws {
        guard let keys = try JSONValue(yaml: text).objectValue else {
            throw OperatorMessage.refusal("it is not a KubeletConfiguration")
        }
        for (name, value) in keys where !["apiVersion", "kind"].contains(name) {
            // kubeadm writes the zero values of `logging` explicitly, and their set depends on its version.
            note(value, as: name, unset: name == "logging" ? ["0", "0s"] : ["", "0s"])
        }
    }

    /// Reads a static pod's manifest; of several containers, the one called `program` counts, or else the first.
    init(manifest text: String, program: String) throws {
        let pod = try JSONValue(yaml: text)
        var spec = pod["spec"]?.objectValue ?? [:]
        var containers = spec.removeValue(forKey: "containers")?.arrayValue ?? []
        guard !containers.isEmpty else { throw OperatorMessage.refusal("it has no container") }
        let place = containers.firstIndex { $0["name"] == .string(program) } ?? 0
        var container = containers.remove(at: place).objectValue ?? [:]
        func take(_ key: String) -> [JSONValue] { container.removeValue(forKey: key)?.arrayValue ?? [] }

        readFlags((take("command") + take("args")).compactMap(\.stringValue))
        readMounts(take("volumeMounts"), of: spec.removeValue(forKey: "volumes")?.arrayValue ?? [])
        readImage(container.removeValue(forKey: "image")?.stringValue ?? "")
        readProbes(in: &container)
        readMetadata(of: pod)
        for variable in take("env") { noteDigest(variable, as: "env.\(Self.name(of: variable))") }
        for other in containers + (spec.removeValue(forKey: "initContainers")?.arrayValue ?? []) {
            noteDigest(other, as: "container.\(Self.name(of: other))")
        }
        for (name, value) in container { note(value, as: name) }
        for (name, value) in spec { note(value, as: "pod.\(name)") }
    }

    /// The path on the host of a path in the container; nil if no mount has it.
    func hostPath(of path: String) -> String? {
        let holding = volumes.filter { path == $0.mountPath || path.hasPrefix($0.mountPath + "/") }
        return holding.max { $0.mountPath.count < $1.mountPath.count }.map {
            $0.hostPath + path.dropFirst($0.mountPath.count)
        }
    }

    /// A flag is `--name=value`, `--name value`, or `--name` alone for true.
    private mutating func readFlags(_ words: [String]) {
        var rest = words[...]
        var others: [JSONValue] = []
        while let word = rest.popFirst() {
            guard word.hasPrefix("-") else {
                others.append(.string(word))
                continue
            }
            let parts = word.drop { $0 == "-" }.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            let takesNextWord = parts.count == 1 && rest.first?.hasPrefix("-") == false
            let value = parts.count == 2 ? String(parts[1]) : takesNextWord ? rest.removeFirst() : "true"
            flags[String(parts[0]), default: []].append(value)
        }
        note(.array(others), as: "command")
    }

    private mutating func readMounts(_ mounts: [JSONValue], of sources: [JSONValue]) {
        func path(_ value: JSONValue?) -> String? { value?.stringValue?.replacing(/(.)\/+$/) { $0.1 } }
        for mount in mounts {
            var volume = ControlPlaneSettings.Volume()
            volume.name = Self.name(of: mount)
            volume.mountPath = path(mount["mountPath"]) ?? ""
            volume.readOnly = mount["readOnly"] == .string("true")
            let source = sources.first { Self.name(of: $0) == volume.name } ?? .null
            let isPlain = Set((mount.objectValue ?? [:]).keys).isSubset(of: ["name", "mountPath", "readOnly"])
            if isPlain, let hostPath = path(source["hostPath", "path"]) {
                volume.hostPath = hostPath
                volumes.append(volume)
            } else {
                note(.array([mount, source]), as: "mount.\(volume.mountPath)")
            }
        }
    }

    /// The tag does not count as a setting, because every upgrade changes it.
    private mutating func readImage(_ image: String) {
        let parts = image.wholeMatch(of: /([^@]*?)(?::([^:\/@]*))?(?:@.*)?/)
        imageTag = String(parts?.2 ?? "")
        note(.string(String(parts?.1 ?? "")), as: "image")
    }

    /// Records the probes without their host, path and port, which kubeadm derives from its version and from the flags.
    private mutating func readProbes(in container: inout [String: JSONValue]) {
        var ports = container.removeValue(forKey: "ports")?.arrayValue ?? []
        liveness = Self.request(of: container["livenessProbe"], ports)
        readiness = Self.request(of: container["readinessProbe"] ?? container["livenessProbe"], ports)
        ports.removeAll { Self.name(of: $0) == "probe-port" }
        note(.array(ports), as: "ports")
        for name in ["livenessProbe", "readinessProbe", "startupProbe"] {
            guard var probe = container.removeValue(forKey: name)?.objectValue else { continue }
            if let request = probe["httpGet"]?.objectValue {
                probe["httpGet"] = .object(request.filter { !["host", "path", "port"].contains($0.key) })
            }
            note(.object(probe), as: name)
        }
    }

    private static func request(of probe: JSONValue?, _ ports: [JSONValue]) -> Request? {
        guard let request = probe?["httpGet"], request["httpHeaders"] == nil else { return nil }
        func text(_ key: String) -> String? { request[key]?.stringValue }
        let named = ports.first { name(of: $0) == text("port") }?["containerPort"]?.stringValue
        guard let port = Int(named ?? text("port") ?? "") else { return nil }
        let scheme = (text("scheme") ?? "http").lowercased()
        return Request(scheme: scheme, host: text("host"), port: port, path: text("path") ?? "/")
    }

    private mutating func readMetadata(of pod: JSONValue) {
        let noted = "kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint"
        endpoint = pod["metadata", "annotations", noted]?.stringValue
        for kind in ["label", "annotation"] {
            for (key, value) in pod["metadata", kind + "s"]?.objectValue ?? [:] {
                let isBookkeeping = key.hasPrefix("rollbook.io/") || key.hasPrefix("kubeadm.kubernetes.io/")
                if !isBookkeeping { note(value, as: "\(kind).\(key)") }
            }
        }
    }

    private mutating func note(_ value: JSONValue, as name: String, unset: Set<String> = [""]) {
        fields[name] = Self.pruned(value, unset: unset).map { value in
            value.stringValue ?? String(decoding: CanonicalJSON.bytes(of: value), as: UTF8.self)
        }
    }

    private mutating func noteDigest(_ value: JSONValue, as name: String) {
        let bytes = CanonicalJSON.bytes(of: Self.pruned(value, unset: [""]) ?? .null)
        fields[name] = "(digest \(bytes.sha256.prefix(6)))"
    }

    /// A value without its empty parts; nil if nothing is left.
    private static func pruned(_ value: JSONValue, unset: Set<String>) -> JSONValue? {
        switch value {
        case .null: return nil
        case .string(let text): return unset.contains(text) ? nil : value
        case .array(let items):
            return items.isEmpty ? nil : .array(items.map { pruned($0, unset: unset) ?? .null })
        case .object(let entries):
            let left = entries.compactMapValues { pruned($0, unset: unset) }
            return left.isEmpty ? nil : .object(left)
        case .bool, .integer, .unsigned, .fraction: return value
        }
    }

    private static func name(of value: JSONValue) -> String { value["name"]?.stringValue ?? "" }
}

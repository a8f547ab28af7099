import ClusterModel
import RunEngine

/// The containers of a master's other static pods that mount kubeadm's kubeconfigs or certificates.
///
/// Programs such as kube-vip read these files once, and would keep using the old certificates until they expire.
struct StaticPodReaders: ChangingFact {
    static let name = "certificates.readers"

    private let paths: ClusterPaths

    init(_ paths: ClusterPaths) { self.paths = paths }

    /// A file or folder of the host, and where a container has it.
    struct Mount: Codable, Sendable, Hashable {
        let container: String
        let hostPath: String
        let mountPath: String
    }

    struct Reader: Sendable, Hashable {
        let mount: Mount
        let readsKubeconfig: Bool

        var container: String { mount.container }
    }

    var command: RemoteCommand { NodeSettings(paths).command }

    /// The mounts of each container.
    func parse(_ answer: ProbeBatch.Answer) throws -> [[Mount]] {
        let own = ControlPlaneSettings.Component.allCases.map { $0.manifest(in: paths) }
        let texts = try FileTexts(command: command, takesAnyBytes: true).parse(answer)
        // The kubelet also ignores a file that is not valid YAML.
        let others = texts.filter { !own.contains($0.key) }.sorted { $0.key < $1.key }
        return others.compactMap { try? JSONValue(yaml: $0.value)["spec"] }.flatMap(mounts)
    }

    private func mounts(in pod: JSONValue) -> [[Mount]] {
        // With any other policy, the kubelet would not restart the container.
        guard (pod["restartPolicy"]?.stringValue ?? "Always") == "Always" else { return [] }
        let volumes = pod["volumes"]?.arrayValue ?? []
        return (pod["containers"]?.arrayValue ?? []).map { container in
            (container["volumeMounts"]?.arrayValue ?? []).compactMap { entry in
                mount(container, entry, of: volumes.first { $0["name"] == entry["name"] })
            }
        }
    }

    private func mount(_ container: JSONValue, _ entry: JSONValue, of volume: JSONValue?) -> Mount? {
        func plain(_ path: String) -> String { "/" + path.split(separator: "/").joined(separator: "/") }
        guard let name = container["name"]?.stringValue, isSafeName(name),
            let place = entry["mountPath"]?.stringValue,
            let source = volume?["hostPath", "path"]?.stringValue
        else { return nil }
        let mounted = plain(source + "/" + (entry["subPath"]?.stringValue ?? ""))
        return Mount(container: name, hostPath: mounted, mountPath: plain(place))
    }

    /// The kubeconfigs, and their folder.
    private var kubeconfigs: [String] {
        KubeadmCertificate.all(in: paths).map(\.path).filter { $0.hasSuffix(".conf") } + [paths.kubernetes]
    }

    func readers(among containers: [[Mount]], _ real: RealPaths.Value) -> [Reader] {
        containers.compactMap { mounts in
            if let mount = mounts.first(where: { mount in kubeconfigs.contains { real[$0] == real[mount.hostPath] } }) {
                return Reader(mount: mount, readsKubeconfig: true)
            }
            // A single file in the folder may be a link that leads out of it.
            let ofCertificates = mounts.first {
                ($0.hostPath + "/").hasPrefix(paths.pki + "/")
                    || (real[$0.hostPath] + "/").hasPrefix(real[paths.pki] + "/")
            }
            return ofCertificates.map { Reader(mount: $0, readsKubeconfig: false) }
        }
    }

    static func on(_ master: HostName, _ facts: any FactReader) async throws -> [Reader] {
        let fact = Self(facts.cluster.paths)
        let containers = try await facts.read(fact, on: master)
        let mounted = containers.joined().map(\.hostPath)
        guard !mounted.isEmpty else { return [] }
        let real = try await facts.read(RealPaths(of: mounted + fact.kubeconfigs + [fact.paths.pki]), on: master)
        return fact.readers(among: containers, real)
    }

    /// The plan's line about these pods; empty if there are none.
    static func changes(on master: HostName, _ facts: any FactReader) async throws -> [PlannedChange] {
        let names = try await on(master, facts).map(\.container)
        return names.isEmpty
            ? [] : [PlannedChange("restart the static pods that mount its certificates: \(names.listed)")]
    }
}

extension StepContext {
    /// Restarts these containers one by one, each after the previous one is up again.
    func restartReaders() async throws {
        for reader in try await StaticPodReaders.on(target.name, facts) {
            try await restart(reader, waiting: true)
        }
    }

    func restart(_ reader: StaticPodReaders.Reader, waiting: Bool) async throws {
        progress("restarting \(reader.container)")
        let arguments = [reader.container, reader.mount.hostPath, reader.mount.mountPath, waiting ? "wait" : "no"]
        try await output(of: RemoteCommand(Script.restartReader, arguments), deadline: .minutes(7))
    }
}

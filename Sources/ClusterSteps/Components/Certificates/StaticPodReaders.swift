import ClusterModel
import RunEngine

/// The containers of a master's other static pods that mount kubeadm's kubeconfigs or certificates.
///
/// Programs such as kube-vip read these files once, and would keep using the old certificates until they expire.
struct StaticPodReaders: ChangingFact {
    static let name = "certificates.readers"

    private let paths: ClusterPaths

    init(_ paths: ClusterPaths) { self.paths = paths }

    struct Reader: Codable, Sendable, Hashable {
        let container: String
        /// One of the files or folders, and where the container has it.
        let hostPath: String
        let mountPath: String
        let readsKubeconfig: Bool
    }

    var command: RemoteCommand { NodeSettings(paths).command }

    func parse(_ answer: ProbeBatch.Answer) throws -> [Reader] {
        let own = ControlPlaneSettings.Component.allCases.map { $0.manifest(in: paths) }
        let texts = try FileTexts(command: command, takesAnyBytes: true).parse(answer)
        // The kubelet also ignores a file that is not valid YAML.
        let others = texts.filter { !own.contains($0.key) }.sorted { $0.key < $1.key }
        return others.compactMap { try? JSONValue(yaml: $0.value)["spec"] }.flatMap(readers)
    }

    private func readers(in pod: JSONValue) -> [Reader] {
        // With any other policy, the kubelet would not restart the container.
        guard (pod["restartPolicy"]?.stringValue ?? "Always") == "Always" else { return [] }
        let volumes = pod["volumes"]?.arrayValue ?? []
        return (pod["containers"]?.arrayValue ?? []).compactMap { container in
            let all = (container["volumeMounts"]?.arrayValue ?? []).compactMap { mount in
                reader(container, mount, of: volumes.first { $0["name"] == mount["name"] })
            }
            return all.first(where: \.readsKubeconfig) ?? all.first
        }
    }

    private func reader(_ container: JSONValue, _ mount: JSONValue, of volume: JSONValue?) -> Reader? {
        func plain(_ path: String) -> String { "/" + path.split(separator: "/").joined(separator: "/") }
        guard let name = container["name"]?.stringValue, isSafeName(name),
            let place = mount["mountPath"]?.stringValue,
            let source = volume?["hostPath", "path"]?.stringValue
        else { return nil }
        let mounted = plain(source + "/" + (mount["subPath"]?.stringValue ?? ""))
        let kubeconfigs = KubeadmCertificate.all(in: paths).map(\.path).filter { $0.hasSuffix(".conf") }
        let readsKubeconfig = mounted == paths.kubernetes || kubeconfigs.contains(mounted)
        guard readsKubeconfig || (mounted + "/").hasPrefix(paths.pki + "/") else { return nil }
        return Reader(container: name, hostPath: mounted, mountPath: plain(place), readsKubeconfig: readsKubeconfig)
    }

    /// The plan's line about these pods; empty if there are none.
    static func changes(on master: HostName, _ facts: any FactReader) async throws -> [PlannedChange] {
        let names = try await facts.read(Self(facts.cluster.paths), on: master).map(\.container)
        return names.isEmpty
            ? [] : [PlannedChange("restart the static pods that mount its certificates: \(names.listed)")]
    }
}

extension StepContext {
    /// Restarts these containers one by one, each after the previous one is up again.
    func restartReaders() async throws {
        for reader in try await facts.read(StaticPodReaders(cluster.paths), on: target.name) {
            try await restart(reader, waiting: true)
        }
    }

    func restart(_ reader: StaticPodReaders.Reader, waiting: Bool) async throws {
        progress("restarting \(reader.container)")
        let arguments = [reader.container, reader.hostPath, reader.mountPath, waiting ? "wait" : "no"]
        try await output(of: RemoteCommand(Script.restartReader, arguments), deadline: .minutes(7))
    }
}

import ClusterModel
import RunEngine

/// `controlplane.alike`: the masters have the same flags and shared files, and every file that a flag names exists.
///
/// A component reads most of these files only when it starts. So a missing file closes the gate, because the component would not start
/// again. A difference may be intended, and is only a warning.
struct MastersAlikeGate: Gate {
    static let kind = "controlplane.alike"
    static let summary = "Every file that the masters' flags name exists; what differs between masters is named"

    @Parameter("true: the run may supply a missing file, so that is only a warning") var repairing = false

    /// The flags whose file is read; `log-file` is written.
    private static func namesInput(_ flag: String) -> Bool {
        let endings = ["file", "config", "-certificate", "-client-key"]
        return flag != "log-file" && endings.contains { flag.hasSuffix($0) }
    }

    /// Each master has its own certificates and kubeconfigs.
    ///
    /// A CA and the key for tokens are the same on all.
    private static func namesOwnFile(_ flag: String, of component: ControlPlaneSettings.Component) -> Bool {
        let own = ["kubeconfig", "tls-", "kubelet-client-", "proxy-client-", "etcd-certfile", "etcd-keyfile"]
        return component == .etcd ? !flag.contains("trusted-ca") : own.contains { flag.contains($0) }
    }

    func facts(in cluster: Cluster) -> [FactRequest] {
        cluster.hosts(in: .master).map { FactRequest(NodeSettings(cluster.paths), on: $0.name) }
    }

    func evaluate(_ facts: any FactReader) async throws -> GateVerdict {
        try await evaluate(facts, on: GateOccasion())
    }

    func evaluate(_ facts: any FactReader, on occasion: GateOccasion) async throws -> GateVerdict {
        var masters: [Master] = []
        var remarks: [String] = []
        for host in facts.cluster.hosts(in: .master) where !occasion.without.contains(host.name) {
            do { masters.append(try await Master(host, facts)) } catch {
                remarks.append("the settings of \(host.name) were not compared: \(error.message.event)")
            }
        }
        remarks += Self.differences(between: masters)
        let missing = masters.flatMap(\.missing)
        guard missing.isEmpty || repairing else {
            return .closed(missing.refusal(state: "Nothing was changed"), isFinal: true)
        }
        let detail = "the flags and files of \(counted(masters.count, "master")) were compared"
        return .open(detail: detail, remarks: missing.map(\.text) + remarks)
    }

    /// One warning for each setting that differs between the masters that run its component.
    private static func differences(between masters: [Master]) -> [String] {
        ControlPlaneSettings.Component.allCases.flatMap { component -> [String] in
            let running = masters.compactMap { master in
                master.shared[component].map { (name: master.name, values: $0) }
            }
            return Set(running.flatMap(\.values.keys)).sorted().compactMap { subject in
                let values = running.map { $0.values[subject] ?? "none" }.uniqued
                guard values.count > 1 else { return nil }
                let groups = values.map { value in
                    "\(value) on \(running.filter { ($0.values[subject] ?? "none") == value }.map(\.name).inBrief)"
                }
                return "the masters' \(component.program) differ in \(subject): \(groups.joined(separator: "; "))"
            }
        }
    }

    /// What is compared of one master.
    private struct Master {
        let name: HostName
        /// By component, the values of flags and the digests of files that should be the same on all masters.
        private(set) var shared: [ControlPlaneSettings.Component: [String: String]] = [:]
        private(set) var missing: [Obstacle] = []

        init(_ host: Host, _ facts: any FactReader) async throws(FactFailure) {
            name = host.name
            let live = try await facts.read(NodeSettings(facts.cluster.paths), on: name)
            var files: [(component: ControlPlaneSettings.Component, flag: String, path: String)] = []
            for component in ControlPlaneSettings.Component.allCases {
                guard let settings = live[component] else { continue }
                shared[component] = [:]
                for (flag, values) in settings.flags.sorted(by: { $0.key < $1.key }) {
                    if !ControlPlaneSettings.flagsOfOneHost.contains(flag), !flag.hasPrefix("initial-cluster") {
                        // A flag may name the master's own address.
                        let general = values.map { $0.replacing(host.clusterAddress, with: "ADDRESS") }
                        shared[component]?["--\(flag)"] = flag == "etcd-servers" ? nil : general.listed
                    }
                    guard namesInput(flag) else { continue }
                    files += values.compactMap(settings.hostPath).map { (component, flag, $0) }
                }
            }
            let digests = try await facts.read(FileDigests(files.map(\.path).uniqued), on: name)
            for (component, flag, path) in files {
                guard let digest = digests[path] else {
                    let text =
                        "\(name): \(component.program) would not start again: --\(flag) names \(path), which does not exist"
                    missing.append(
                        Obstacle(text, next: "on \(name): put \(path) back, from another master or a backup")
                    )
                    continue
                }
                if !namesOwnFile(flag, of: component) { shared[component]?[path] = "digest \(digest.prefix(6))" }
            }
        }
    }
}

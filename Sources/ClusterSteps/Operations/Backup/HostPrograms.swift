import BackupStore
import ClusterModel
import RunEngine

/// Which of the cluster's binaries can be copied from a host: from a running container, its image, or a package.
struct HostPrograms: ChangingFact {
    static let name = "cluster.programs"
    let paths: ClusterPaths

    struct Value: Codable, Sendable, Hashable {
        let architecture: String
        /// By the name of the kit.
        let versions: [String: String]
        /// The version of an etcd that is skipped because it comes without a restore tool.
        var withoutEtcdutl: String?
    }

    var command: RemoteCommand {
        RemoteCommand(Script.hostPrograms, [paths.kubernetes]).using(.etcd(pki: paths.pki))
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        var said: [String: String] = [:]
        for words in answer.text.lines.map(\.words) where words.count == 2 { said[words[0]] = words[1] }
        guard answer.exitCode == 0, let architecture = said.removeValue(forKey: "architecture") else {
            throw OperatorMessage(.stepFailed, "the host did not say which programs it has")
        }
        let useless = said.removeValue(forKey: "without-etcdutl")
        return Value(architecture: architecture, versions: said, withoutEtcdutl: useless)
    }
}

/// One kit of one version, on a host that has it.
struct ProgramOffer: Sendable {
    let kit: ProgramKit
    let version: ProgramVersion
    let architecture: String
    let host: Host
    /// The image that has the binaries, if they are not the ones that the host runs.
    var image: String?

    var name: String { "\(kit.rawValue) \(version)" }

    private var isNative: Bool { architecture == ToolPath.ownArchitecture }

    /// The offers of all reachable hosts, in host order, with those first that run on this machine without an emulator.
    static func all(of hosts: [Host], _ facts: any FactReader) async -> [ProgramOffer] {
        var offers: [ProgramOffer] = []
        for host in hosts {
            guard case .seen(let found) = await facts.look(at: HostPrograms(paths: facts.cluster.paths), on: host.name)
            else {
                continue
            }
            for kit in ProgramKit.allCases {
                guard let version = found.versions[kit.rawValue].flatMap({ ProgramVersion($0) }) else { continue }
                offers.append(ProgramOffer(kit: kit, version: version, architecture: found.architecture, host: host))
            }
        }
        return offers.filter(\.isNative) + offers.filter { !$0.isNative }
    }

    /// Copies the binaries from the host, unless an intact copy is already stored.
    ///
    /// `remark` says why new binaries could not be tested.
    func keep(_ context: StepContext) async throws -> (kept: KeptPrograms, remark: String?) {
        let workspace = try context.service(BackupWorkspace.self)
        let shelf = workspace.store.programs
        let equal = try shelf.matching(kit, version).filter { $0.version == version && ($0.isNative || !isNative) }
        if let kept = try equal.first(where: shelf.isIntact) { return (kept, nil) }
        context.progress("taking \(name) from \(host.name)")
        var remark: String?
        let kept = try await shelf.keep(kit, version, architecture: architecture) { file in
            try await download(into: file, context)
        } accept: { kept, file in
            do throws(BackupError) {
                try await UnpackedPrograms.prove(kept, from: file, tools: workspace.tools, time: context.time)
            } catch .toolMissing(let what, let next) {
                // Keep the untested binaries anyway: the host may be gone when they are needed.
                remark = "\(what) (\(next))"
            }
        }
        return (kept, remark)
    }

    private func download(into file: CopiedFile, _ context: StepContext) async throws {
        let values =
            [context.cluster.paths.kubernetes, kit.rawValue, version.description] + (image.map { [$0] } ?? [])
        let result = try await context.connection(to: host)
            .download(RemoteCommand(Script.packPrograms, values), to: CopySink(file: file), limits: .transfer)
        guard result.succeeded else {
            throw OperatorMessage(.stepFailed, at: host.name.text, result.errorOutput.lastLine)
        }
    }
}

import ClusterModel
import RunEngine

/// `upgrade.fetch`: downloads a node's packages and images while it still serves, and unpacks the binaries that check its settings.
///
/// By default, a failed download is only a note: the steps that need the file fetch it themselves, and report the reason if they fail too.
struct FetchUpgrade: RepeatableStep {
    static let kind = "upgrade.fetch"
    static let summary = "Download the packages and images of an upgrade, and install nothing"
    static let stepClass = StepClass.idempotent
    /// The step only downloads, and changes nothing that runs on the host.
    var traits: StepTraits { StepTraits(Self.stepClass, changesHost: false) }

    @Parameter("the version to upgrade to") var version: KubernetesVersion
    @Parameter("\(LaterMinors.help); the binaries of the last one are fetched too") var then: [String] = []
    @Parameter("true: fail if an image cannot be pulled; false: only add a note") var required = false
    @Parameter("the value that kubeadm.upgrade will get") var ignorePreflightErrors: [String] = []

    func facts(on target: StepTarget) -> [FactRequest] { [FactRequest(KubernetesPackages(), on: target.name)] }

    private var destination: KubernetesVersion { get throws { try LaterMinors(then).versions.last ?? version } }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let found = try await UnboundFacts(facts).read(KubernetesPackages(), on: target.name)
        let destination = try destination
        if ["kubeadm", "kubelet"].allSatisfy({ found.version(of: $0) == destination }) {
            return .noop("its packages are at \(destination)")
        }
        let more = destination == version ? "" : ", and the binaries of \(destination) to test them"
        let what = found.hasPlainBinaries ? "binaries" : "packages"
        let keeping = "on a master: keep a copy of the present kubeadm in \(FetchedPrograms.folder)"
        return .change([
            PlannedChange(
                "download the \(what) and images of \(version)\(more), in place of earlier downloads",
                commands: [keeping]
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let host = try context.target.requiredHost
        let facts = context.freshFacts()
        let api = try await KubernetesAPI.chosen(facts, avoiding: host.name, orItself: true, takingTurns: true)
        let images = try await UpgradeImages(toward: version, ignoringChecks: ignorePreflightErrors, api, facts)
        let isMaster = host.has(.master)
        let tested = [version, try destination].uniqued
        // The kubeadm of each minor version names the images that a master needs for it.
        let versions = isMaster ? ([version] + (try LaterMinors(then).versions)).uniqued : tested

        context.progress("downloading packages and images")
        let unfetched = try await fetchPlainBinaries(of: versions, context)
        let arguments = [
            FetchedPrograms.folder, versions.map(\.description).joined(separator: " "),
            images.settings(for: version).configuration, images.toPull(on: host).joined(separator: "|"),
            await runningVersion(on: host, facts)?.description ?? "",
        ]
        let ofMaster = tested.flatMap(images.ofControlPlane) + images.ofUnusedProxy(version)
        let named = images.ofEveryNode(version) + (isMaster ? ofMaster : [])
        let output: SectionedOutput
        do {
            let command = RemoteCommand(Script.fetchUpgrade, arguments + named)
            output = SectionedOutput(try await context.output(of: command, deadline: .minutes(30)))
        } catch {
            try Task.checkCancellation()
            let reason = (error as? any OperatorMessageConvertible)?.operatorMessage.event ?? "\(error)"
            return note(about: [reason], on: host)
        }
        // The script ends early if a disk is too full.
        var unpulled = (try? output.lines("images")) ?? []
        if let problem = images.problem { unpulled.append("the images of kube-proxy and CoreDNS (\(problem))") }
        if required, !unpulled.isEmpty {
            _ = try facts.ignored.warning(
                orRefusal: .missingImage,
                "\(host.name) cannot pull \(unpulled.joined(separator: "; "))",
                next: "put the image into your registry or onto the node"
            )
        }
        return note(about: unfetched + ((try? output.lines("packages")) ?? []) + unpulled, on: host)
    }

    private func runningVersion(on host: Host, _ facts: any FactReader) async -> KubernetesVersion? {
        guard host.has(.master),
            case .seen(let live) = await facts.look(at: NodeSettings(facts.cluster.paths), on: host.name)
        else { return nil }
        return live[.apiServer].flatMap { KubernetesVersion($0.imageTag) }
    }

    /// Fetches what the script takes out of packages on other nodes, and returns what could not be fetched.
    private func fetchPlainBinaries(of versions: [KubernetesVersion], _ context: StepContext) async throws -> [String] {
        guard let binaries = try await PlainBinaries(in: context) else { return [] }
        var unfetched: [String] = []
        for one in versions {
            let needed =
                one == version ? PlainBinaries.names : one == versions.last ? ["kubeadm", "kubelet"] : ["kubeadm"]
            do {
                try await BinarySource.fetch(binaries.differing(from: one).filter(needed.contains), one, in: context)
            } catch let problem as OperatorMessage {
                unfetched.append("the binaries of \(one) (\(problem.event))")
            }
        }
        return unfetched
    }

    private func note(about missing: [String], on host: Host) -> StepNote {
        StepNote(missing.isEmpty ? nil : "\(host.name) could not fetch in advance: \(missing.joined(separator: "; "))")
    }
}

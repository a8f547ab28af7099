import ClusterModel
import RunEngine

/// `upgrade.fetch`: downloads a node's packages and images while it still serves, and unpacks the binaries that check its settings.
///
/// A failed download is only a note: the steps that need the file fetch it themselves, and report the reason if they fail too.
struct FetchUpgrade: RepeatableStep {
    static let kind = "upgrade.fetch"
    static let summary = "Download the packages and images of an upgrade, and install nothing"
    static let stepClass = StepClass.idempotent
    /// The step only downloads, and changes nothing that runs on the host.
    var traits: StepTraits { StepTraits(Self.stepClass, changesHost: false) }

    static let controlPlane = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"]

    @Parameter("the version to upgrade to") var version: KubernetesVersion
    @Parameter("\(LaterMinors.help); the binaries of the last one are fetched too") var then: [String] = []

    func facts(on target: StepTarget) -> [FactRequest] { [FactRequest(KubernetesPackages(), on: target.name)] }

    private var destination: KubernetesVersion { get throws { try LaterMinors(then).versions.last ?? version } }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let found = try await UnboundFacts(facts).read(KubernetesPackages(), on: target.name)
        let destination = try destination
        if ["kubeadm", "kubelet"].allSatisfy({ found.version(of: $0) == destination }) {
            return .noop("its packages are at \(destination)")
        }
        let more = destination == version ? "" : ", and the binaries of \(destination) to test them"
        return .change([
            PlannedChange("download the packages and images of \(version)\(more), in place of earlier downloads")
        ])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let host = try context.target.requiredHost
        let facts = context.freshFacts()
        let api = try await KubernetesAPI.chosen(facts, takingTurns: true)
        var configuration = BlockYAML(try await ConfigMapText.kubeadm(api).read(facts))
        configuration.set("kubernetesVersion", to: version.tag)
        let registry = configuration["imageRepository"] ?? "registry.k8s.io"
        let versions = [version, try destination].uniqued
        let ofMaster = versions.flatMap { version in Self.controlPlane.map { "\(registry)/\($0):\(version.tag)" } }
        let images = ["\(registry)/kube-proxy:\(version.tag)"] + (host.has(.master) ? ofMaster : [])

        context.progress("downloading packages and images")
        let command = RemoteCommand(
            Script.fetchUpgrade,
            [
                FetchedPrograms.folder, versions.map(\.description).joined(separator: " "),
                host.has(.master) ? configuration.text : "",
            ]
                + images
        )
        let missing: [String]
        do { missing = try await context.output(of: command, deadline: .minutes(30)).lines } catch {
            try Task.checkCancellation()
            missing = [(error as? any OperatorMessageConvertible)?.operatorMessage.event ?? "\(error)"]
        }
        return StepNote(
            missing.isEmpty ? nil : "\(host.name) could not fetch in advance: \(missing.joined(separator: "; "))"
        )
    }
}

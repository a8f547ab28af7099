import ClusterModel
import RunEngine

/// `package.repository`: has a host take Kubernetes' packages from the repository of the minor it is to be upgraded to.
///
/// Every minor has a repository of its own. Where one is configured already only its minor changes, in whatever file it stands: the
/// host's mirror stays its mirror. A key is fetched only if apt refuses the host's own, and over https only. Only this repository's lists are read again. Source:
/// kubernetes.io "Changing the Kubernetes package repository".
struct ConfigureRepository: Step {
    static let kind = "package.repository"
    static let summary = "Take Kubernetes' packages from the repository of a version's minor"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.undoable

    @Parameter("must be available afterwards") var version: KubernetesVersion
    @Parameter("address of the repository, its v1.N becomes the wanted one (default: the host's own)") var url: String?

    struct Output: Codable, Sendable {
        /// Folder on the host with the files as they were.
        let kept: String
    }

    private func fact() throws -> KubernetesRepository { KubernetesRepository(for: version) }

    func facts(on target: StepTarget) -> [FactRequest] {
        [FactRequest(KubernetesRepository(for: version), on: target.name)]
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let found = try await facts.read(fact(), on: target.name)
        guard let manager = found.manager else {
            return .blocked(OperatorMessage(.refused, "no supported package manager found (apt-get, dnf or zypper)"))
        }
        if let given, !given.description.contains("://") {
            throw OperatorMessage(.usage, at: "url", "'\(given)' is not a valid address of a repository")
        }
        if isDone(found, version) { return .noop("kubeadm \(version) is available already") }
        let entry = found.entry(toward: version.minor)
        let new = address(of: entry, manager, version)
        if manager != .apt, let key = entry?.key ?? (entry == nil ? new.description : nil), key.hasPrefix("http:") {
            return .blocked(
                OperatorMessage(
                    .refused,
                    "\(manager.rawValue) would take the key that signs packages from \(key), over plain HTTP",
                    next:
                        "save the key on the host, and name it in the repository's file: gpgkey=file:///etc/pki/rpm-gpg/…"
                )
            )
        }
        if new.isFolder(of: version) { try await facts.require(version, in: new, on: target.name) }
        let update =
            switch manager {
            case .apt: "apt-get update, of this repository only"
            case .dnf: "dnf makecache --refresh, of this repository only"
            case .zypper: "zypper refresh, of this repository only"
            }
        guard let entry else {
            return .change([
                PlannedChange(
                    "configure the package repository of \(version.release): none is",
                    diff: ["+ \(new)"],
                    commands: [update]
                )
            ])
        }
        let isSame = entry.url == new
        return .change([
            PlannedChange(
                isSame
                    ? "read the package repository again: kubeadm \(version) is not among what the host knows of it"
                    : "take packages from the repository of \(version.release)",
                diff: isSame ? [] : ["  \(entry.file)", "- \(entry.url)", "+ \(new)"],
                commands: [update]
            )
        ])
    }

    private var given: RepositoryURL? { url.flatMap { $0.isEmpty ? nil : RepositoryURL($0) } }

    private func isDone(_ found: KubernetesRepository.Value, _ version: KubernetesVersion) -> Bool {
        guard found.offered.contains(version) else { return false }
        return given.map { given in found.entries.contains { $0.url == given.ofMinor(version.minor) } }
            ?? true
    }

    private func address(
        of entry: KubernetesRepository.Entry?,
        _ manager: PackageTool,
        _ version: KubernetesVersion
    ) -> RepositoryURL {
        (given ?? entry?.url ?? .official(manager)).ofMinor(version.minor)
    }

    func perform(_ context: StepContext) async throws -> Output {
        let command = RemoteCommand(
            Script.configureRepository,
            [
                context.run.text, String(version.minor), version.description,
                given?.ofMinor(version.minor).withLogin ?? "",
            ]
        )
        try await context.guarded(command, deadline: PackageManager.patience, state: "Its files are as they were")
        return output(of: context)
    }

    private func output(of context: StepContext) -> Output {
        Output(kept: "/var/lib/rollbook-host/repository/\(context.run.text)")
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        let found = try await context.freshFacts().read(fact(), on: context.target.name)
        guard isDone(found, version) else { return .notDone(detail: "kubeadm \(version) is not available") }
        return .done(output: output(of: context), detail: "kubeadm \(version) is available")
    }

    /// Puts back the files that are still as this run wrote them, and reads the lists of what they name.
    func undo(_ output: Output, _ context: StepContext) async throws {
        let command = RemoteCommand(
            Script.configureRepositoryUndo,
            [context.run.text]
        )
        try await context.guarded(command, deadline: .seconds(300))
    }
}

import ClusterModel
import RunEngine

/// `package.repository`: switches a host to the Kubernetes package repository of the target minor version.
///
/// Every minor version has its own repository. If one is already configured, in any file, only its minor version changes, so the host keeps
/// its mirror. A key is fetched only if apt rejects the host's key, and only over https. Only this repository's lists are refreshed.
/// A node with plain binaries has no repository, so the step gives it the binaries of that version instead, and installs none.
/// Source: kubernetes.io "Changing the Kubernetes package repository".
struct ConfigureRepository: Step {
    static let kind = "package.repository"
    static let summary = "Switch to the Kubernetes package repository of a minor version"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.undoable

    @Parameter("the version that must be available afterwards") var version: KubernetesVersion
    @Parameter("repository URL; the 1.NN in its path is replaced with the target (default: the host's own)")
    var url: String?

    struct Output: Codable, Sendable {
        /// The folder on the host that holds the original files; empty for a node with plain binaries.
        let kept: String
    }

    private func fact() throws -> KubernetesRepository { KubernetesRepository(for: version) }

    func facts(on target: StepTarget) -> [FactRequest] {
        [
            FactRequest(KubernetesPackages(), on: target.name),
            FactRequest(KubernetesRepository(for: version), on: target.name),
            FactRequest(RepositoryOffer(ofMinor: version.minor, at: given), on: target.name),
        ]
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        if let binaries = await PlainBinaries(on: target.name, facts) {
            return try await decide(for: binaries, facts, on: target.name)
        }
        let found = try await facts.read(fact(), on: target.name)
        guard let manager = found.manager else {
            return .blocked(OperatorMessage(.refused, "no supported package manager found (apt-get, dnf or zypper)"))
        }
        if let given, !given.description.contains("://") {
            throw OperatorMessage(.usage, at: "url", "'\(given)' is not a valid address of a repository")
        }
        if isDone(found, version) { return .noop("kubeadm \(version) is available already") }
        let entry = found.entry(toward: version.minor)
        let new = found.place(ofMinor: version.minor, at: given)
        if manager != .apt, let key = entry?.key ?? (entry == nil ? new : nil), key.hasPrefix("http:") {
            return .blocked(
                OperatorMessage(
                    .refused,
                    "\(manager.rawValue) would take the key that signs packages from \(key), over plain HTTP",
                    next:
                        "save the key on the host, and name it in the repository's file: gpgkey=file:///etc/pki/rpm-gpg/…"
                )
            )
        }
        let warnings =
            if let given {
                try await facts.require(version, in: given, on: target.name)
            } else {
                try await facts.require(version, from: found, on: target.name)
            }
        let update =
            switch manager {
            case .apt: "apt-get update, of this repository only"
            case .dnf: "dnf makecache --refresh, of this repository only"
            case .zypper: "zypper refresh, of this repository only"
            }
        guard let entry else {
            return .change(
                warnings + [
                    PlannedChange(
                        "configure the package repository of \(version.release): the host has none",
                        diff: ["+ \(new)"],
                        commands: [update]
                    )
                ]
            )
        }
        let isSame = entry.place == new
        return .change(
            warnings + [
                PlannedChange(
                    isSame
                        ? "refresh the package lists: the host's lists lack kubeadm \(version)"
                        : "take packages from the repository of \(version.release)",
                    diff: isSame ? [] : ["  \(entry.file)", "- \(entry.place)", "+ \(new)"],
                    commands: [update]
                )
            ]
        )
    }

    private func decide(
        for binaries: PlainBinaries,
        _ facts: any FactReader,
        on host: HostName
    ) async throws -> Decision {
        let names = binaries.differing(from: version)
        guard !names.isEmpty else { return .noop("its binaries are at \(version)") }
        let source = BinarySource(for: host, facts)
        let warnings = try facts.warnings(orRefusal: .packageRepository, try await source.lack(of: names, version))
        let summary = "get \(names.listed) \(version) from \(source.description), and verify their SHA-256"
        return .change(warnings + [PlannedChange(summary)])
    }

    private var given: RepositoryURL? { url.flatMap { $0.isEmpty ? nil : RepositoryURL($0) } }

    private func isDone(_ found: KubernetesRepository.Value, _ version: KubernetesVersion) -> Bool {
        guard found.offered.contains(version) else { return false }
        return given.map { given in found.entries.contains { $0.url == given.ofMinor(version.minor) } }
            ?? true
    }

    func perform(_ context: StepContext) async throws -> Output {
        if let binaries = try await PlainBinaries(in: context) {
            try await BinarySource.fetch(binaries.differing(from: version), version, in: context)
            return Output(kept: "")
        }
        let command = RemoteCommand(
            Script.configureRepository,
            [
                context.run.text, String(version.minor), version.description,
                given?.ofMinor(version.minor).withLogin ?? "",
            ]
        )
        try await context.guarded(command, deadline: PackageManager.timeout, state: "The host's files are unchanged")
        return output(of: context)
    }

    private func output(of context: StepContext) -> Output {
        Output(kept: SavedFiles("\(context.run).repository").old(""))
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        guard try await PlainBinaries(in: context) == nil else { return .notDone(detail: "fetching is safe to repeat") }
        let found = try await context.freshFacts().read(fact(), on: context.target.name)
        guard isDone(found, version) else { return .notDone(detail: "kubeadm \(version) is not available") }
        return .done(output: output(of: context), detail: "kubeadm \(version) is available")
    }

    /// Restores the files that have not changed since this run wrote them, and refreshes the package lists.
    func undo(_ output: Output, _ context: StepContext) async throws {
        guard !output.kept.isEmpty else { return }
        let command = RemoteCommand(
            Script.configureRepositoryUndo,
            [context.run.text]
        )
        try await context.guarded(command, deadline: .seconds(300))
    }
}

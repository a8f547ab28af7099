import ClusterModel
import RunEngine

/// `kubelet.upgrade`: installs kubelet and kubectl of a version, restarts the kubelet once, and waits until the new one runs.
///
/// On a master, a kubelet of a new minor version replaces all static pods a few seconds after it reports its version. So the step
/// watches a master for at least 20 s, and later gates check whether the control plane is back.
struct UpgradeKubelet: Step {
    static let kind = "kubelet.upgrade"
    static let summary = "Install kubelet and kubectl of a version, and restart the kubelet"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.undoable
    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, isDisruptive: true) }

    static let names = ["kubelet", "kubectl"]

    @Parameter("the version to upgrade to") var version: KubernetesVersion
    @Parameter("\(LaterMinors.help); a kubelet waits for them as long as the skew policy allows") var then: [String] =
        []

    struct Output: Codable, Sendable {
        /// The versions that were replaced, by package.
        let previous: [String: String]
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        [FactRequest(KubernetesPackages(), on: target.name)]
    }

    /// The packages that are installed; a worker may not have kubectl.
    private static func present(_ found: KubernetesPackages.Value) -> [KubernetesPackages.Package] {
        names.compactMap { name in found.packages.first { $0.name == name } }
    }

    private static func isDone(_ found: KubernetesPackages.Value, _ version: KubernetesVersion) -> Bool {
        present(found).allSatisfy { KubernetesVersion($0.version) == version }
            && found.version(of: "kubelet") == version && found.runningKubelet == version && found.isKubeletCurrent
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let found = try await facts.read(KubernetesPackages(about: Self.names, toward: version), on: target.name)
        guard let manager = found.manager, let kubelet = found.packages.first(where: { $0.name == "kubelet" }) else {
            return .blocked(
                OperatorMessage(
                    .refused,
                    "its kubelet is neither the package kubelet nor a plain binary",
                    next: "rollbook describe shows where the binaries come from; node-join adds an empty host"
                )
            )
        }
        if Self.isDone(found, version) { return .noop("the kubelet that runs is \(version)") }
        // Finish a half-replaced kubelet instead of letting it wait.
        if found.isKubeletCurrent, let running = found.runningKubelet, try LaterMinors(then).leave(kubelet: running) {
            return .noop("the kubelet \(running) may wait for a later minor version")
        }
        if let installed = KubernetesVersion(kubelet.version), installed > version {
            return .blocked(
                OperatorMessage(
                    .refused,
                    "kubelet is \(installed) already; \(version) would be a downgrade",
                    state: "Nothing was changed"
                )
            )
        }
        let old = Self.present(found).filter { KubernetesVersion($0.version) != version }
        let held = old.contains { $0.isHeld } ? ", held as before" : ""
        var changes: [PlannedChange] = []
        if !old.isEmpty {
            changes.append(
                PlannedChange(
                    "install \(old.map { "\($0.name) \(version) in place of \($0.version)" }.joined(separator: ", "))\(held)",
                    commands: found.preview(old.map(\.name), version, manager: manager)
                )
            )
        }
        let minor = found.runningKubelet.flatMap { version.minors(ahead: $0) } ?? 0
        let replacesPods = target.host?.role == .master && minor != 0
        let pods = replacesPods ? "; it replaces all static pods of this host" : ""
        changes.append(
            PlannedChange(
                "restart the kubelet once, and wait until \(version) runs\(pods)",
                commands: ["systemctl daemon-reload", "systemctl restart kubelet"]
                    + (replacesPods ? [StaticPodRestart.drain, StaticPodRestart.endOfOldPods] : [])
            )
        )
        return .change(changes)
    }

    func perform(_ context: StepContext) async throws -> Output {
        let before = try await context.install(Self.installed, version)
        try await Self.restart(to: version, in: context, drainsAPIServer: true)
        return Output(before, version)
    }

    /// The arguments are the same in every attempt; `?` installs kubectl only where it is already installed.
    private static let installed = ["kubelet", "?kubectl"]

    static func restart(
        to version: KubernetesVersion,
        in context: StepContext,
        part: String = "main",
        drainsAPIServer: Bool = false
    ) async throws {
        context.progress("restarting the kubelet, and waiting until it runs")
        let isMaster = context.target.host?.role == .master
        let seconds = isMaster ? "20" : "5"
        let kubernetes = drainsAPIServer ? context.cluster.paths.kubernetes : ""
        let command = RemoteCommand(
            Script.upgradeKubelet,
            [version.description, seconds, kubernetes]
        )
        try await context.guarded(
            command,
            part: part,
            deadline: .seconds(600),
            next: "look at its log: journalctl -u kubelet -b"
        )
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        let fact = KubernetesPackages(about: Self.names, toward: version)
        let found = try await context.freshFacts().read(fact, on: context.target.name)
        try await PackageManager.restoreHolds(found, context)
        guard Self.isDone(found, version) else {
            return .notDone(detail: "the kubelet that runs is \(found.runningKubelet?.description ?? "none")")
        }
        let before = try await PackageManager.previous(of: Self.names, context)
        return .done(
            output: Output(before, version),
            detail: "the kubelet that runs is \(version)"
        )
    }

    /// Reinstalls the previous packages, since the skew policy lets a kubelet be up to three minor versions older than its API servers.
    ///
    /// The configuration that kubeadm wrote stays, because both versions read it. The packages come from a separate repository for
    /// the older minor version, and the host's own repository is not changed.
    func undo(_ output: Output, _ context: StepContext) async throws {
        guard let old = output.previous["kubelet"].flatMap({ KubernetesVersion($0) }) else { return }
        // If a rollback has chosen this node's kubelet since, keep it: it may be older than the version that this run started from.
        let mark = FileState("/var/lib/rollbook-host/before-upgrade/\(context.run)/rolled-back")
        if case .seen(let found) = await context.freshFacts().look(at: mark, on: context.target.name),
            found.kind == .file
        {
            return
        }
        try await context.install(output.previous.compactMapValues { KubernetesVersion($0) })
        try await Self.restart(to: old, in: context)
    }

}

extension UpgradeKubelet.Output {
    fileprivate init(_ before: [String: KubernetesVersion], _ wanted: KubernetesVersion) {
        self.init(previous: before.filter { $0.value != wanted }.mapValues(\.description))
    }
}

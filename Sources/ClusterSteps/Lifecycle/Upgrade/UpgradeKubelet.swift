import ClusterModel
import RunEngine

/// `kubelet.upgrade`: installs kubelet and kubectl of a version, restarts the kubelet once, and waits until the new one runs.
///
/// On a master a new minor makes the kubelet replace all static pods some seconds after it reports its version, so nothing there is
/// judged before 20 s have passed, and whether the control plane is back is for the gates.
struct UpgradeKubelet: Step {
    static let kind = "kubelet.upgrade"
    static let summary = "Install kubelet and kubectl of a version, and restart the kubelet"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.undoable
    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, isDisruptive: true) }

    static let names = ["kubelet", "kubectl"]

    @Parameter("the version to upgrade to") var version: KubernetesVersion
    @Parameter("\(LaterHops.help); a kubelet waits for them as long as the skew policy allows") var then: [String] = []

    struct Output: Codable, Sendable {
        /// Versions of what was replaced, by package.
        let previous: [String: String]
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        [FactRequest(KubernetesPackages(), on: target.name)]
    }

    /// What of it is installed; a worker need not have kubectl.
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
                    "no package kubelet is installed",
                    next: "rollbook plan preflight, or kubeadm join first"
                )
            )
        }
        if Self.isDone(found, version) { return .noop("the kubelet that runs is \(version)") }
        // One that is half replaced is finished.
        if found.isKubeletCurrent, let running = found.runningKubelet, try LaterHops(then).leave(kubelet: running) {
            return .noop("the kubelet \(running) may wait for a later hop")
        }
        if let installed = KubernetesVersion(kubelet.version), installed > version {
            return .blocked(
                OperatorMessage(
                    .refused,
                    "kubelet is \(installed) already; going back to \(version) is not an upgrade",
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
                    commands: PackageManager.preview(old.map(\.name), version: version.description, manager: manager)
                )
            )
        }
        let minor = found.runningKubelet.flatMap { version.minors(ahead: $0) } ?? 0
        let pods = target.host?.role == .master && minor != 0 ? "; it replaces all static pods of this host" : ""
        changes.append(
            PlannedChange(
                "restart the kubelet once, and wait until \(version) runs\(pods)",
                commands: ["systemctl daemon-reload", "systemctl restart kubelet"]
            )
        )
        return .change(changes)
    }

    func perform(_ context: StepContext) async throws -> Output {
        let before = try await PackageManager.install(Self.installed, version, in: context)
        try await Self.restart(to: version, in: context)
        return Output(before, version)
    }

    /// Always the same words, whatever is found: kubectl only where it is installed.
    private static let installed = ["kubelet", "?kubectl"]

    static func restart(
        to version: KubernetesVersion,
        in context: StepContext,
        part: String = "main"
    ) async throws {
        context.progress("restarting the kubelet, and waiting until it runs")
        let isMaster = context.target.host?.role == .master
        let seconds = isMaster ? "20" : "5"
        let command = RemoteCommand(Script.upgradeKubelet, [version.description, seconds])
        try await context.guarded(
            command,
            part: part,
            deadline: .seconds(400),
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

    /// Installs what was there before: a kubelet may be older than its API servers, by the skew policy up to three minors.
    ///
    /// The configuration that kubeadm wrote stays; it is read by both. From a repository of the older minor beside the host's own, which
    /// is not touched.
    func undo(_ output: Output, _ context: StepContext) async throws {
        guard let old = output.previous["kubelet"].flatMap({ KubernetesVersion($0) }) else { return }
        // A rollback has chosen this node's kubelet since, and may have gone back further than this run began.
        let mark = FileState("/var/lib/rollbook-host/before-upgrade/\(context.run)/rolled-back")
        if case .seen(let found) = await context.freshFacts().look(at: mark, on: context.target.name),
            found.kind == .file
        {
            return
        }
        try await PackageManager.install(output.previous.compactMapValues { KubernetesVersion($0) }, in: context)
        try await Self.restart(to: old, in: context)
    }

}

extension UpgradeKubelet.Output {
    fileprivate init(_ before: [String: KubernetesVersion], _ wanted: KubernetesVersion) {
        self.init(previous: before.filter { $0.value != wanted }.mapValues(\.description))
    }
}

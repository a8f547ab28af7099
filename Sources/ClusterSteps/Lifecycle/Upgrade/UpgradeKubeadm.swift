import ClusterModel
import RunEngine

/// `kubeadm.upgrade`: installs a version of kubeadm, and runs it to upgrade this host's control plane and kubelet configuration.
///
/// A master runs `kubeadm upgrade apply` until the ConfigMap kubeadm-config has the new version, and `kubeadm upgrade node` from
/// then on. A worker always runs `node`. The step does not trust the exit code alone, but also compares the images in the
/// manifests. Later gates check whether the pods run. The step can be run again after an interruption at any point.
///
/// From 1.32, kubeadm skips kube-proxy and CoreDNS, and the step upgrades them after the last master; `AddOnUpgrade` says why.
struct UpgradeKubeadm: Step {
    static let kind = "kubeadm.upgrade"
    static let summary = "Bring a host's control plane and kubelet configuration to a version with kubeadm"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.irreversible(
        reason: "kubeadm cannot roll back to an older version; finish the upgrade instead"
    )
    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, isDisruptive: true, testsOnRetry: true) }
    /// On a worker, kubeadm writes files and restarts nothing.
    func disrupts(_ target: StepTarget) -> Bool { target.host?.has(.master) == true }

    /// kubeadm waits up to 5 min for each of four components, and may have to roll all of them back.
    static let timeout = Duration.seconds(1800)

    /// What plans say of `kubeadm-restarts.sh`.
    private static let kubeletRestart =
        "systemctl restart kubelet, on a drained master whose kubelet uses the API server that has restarted"

    @Parameter("the version to upgrade to") var version: KubernetesVersion
    @Parameter("false: certificates stay as they are") var renewCertificates = true
    @Parameter("folder with patches of manifests on every host, in place of the inventory's paths.patches") var patches:
        String?
    @Parameter("kubeadm's preflight checks to ignore") var ignorePreflightErrors: [String] = []
    @Parameter(LaterMinors.help) var then: [String] = []
    @Parameter("own: only if kubeadm needs a pass before the kubelets; shared: only if it does not") var pass =
        KubeadmPass.any
    @Parameter("up to 1.31: the add-ons that kubeadm may replace, kube-proxy or coredns") var acceptLoss: [String] = []

    private var addOns: AddOnUpgrade { AddOnUpgrade(version: version, patches: patches) }

    struct Output: Codable, Sendable {
        /// The previous version of kubeadm; empty if it was not known.
        let previous: String
        /// The command that was run; empty if the outcome was only found out later.
        let command: String
        /// Where the host keeps what kubeadm printed.
        let log: String
        /// The older copies that kubeadm had left, and that were removed.
        var removed: [String]?
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        [
            FactRequest(KubernetesPackages(), on: target.name),
            FactRequest(KubeadmState(paths: target.cluster.paths), on: target.name),
        ]
    }

    static let readsWhileDeciding = true

    func sharedFacts(in cluster: Cluster) -> [FactRequest] { pass == .any ? [] : KubeadmPass.facts(in: cluster) }

    func reasonToLeaveToAnother(_ facts: any FactReader, on target: StepTarget) async -> String? {
        guard let host = target.host else { return nil }
        return await pass.reasonToSkip(on: host, version, isLastMinor: then.isEmpty, facts)
    }

    /// kubectl supports only API servers within one minor version, so its upgrade cannot wait for the kubelet's.
    private var packages: [String] { then.isEmpty ? ["kubeadm"] : ["kubeadm", "?kubectl"] }

    /// The host as it is now.
    private struct Seen {
        let packages: KubernetesPackages.Value
        let state: KubeadmState.Value
        let situation: KubeadmSituation
        /// Nil for a master, which is always upgraded together with its control plane.
        let skipped: SkippedMinors?
    }

    private func look(_ facts: any FactReader, at target: StepTarget) async throws -> Seen {
        let packages = try await facts.read(
            KubernetesPackages(about: ["kubeadm"], toward: version),
            on: target.name
        )
        let state = try await facts.read(KubeadmState(paths: facts.cluster.paths, toward: version), on: target.name)
        let situation = KubeadmSituation.of(
            state,
            kubeadm: packages.version(of: "kubeadm"),
            wanted: version,
            isMaster: target.host?.role == .master,
            hasEtcd: Self.hasEtcd(target)
        )
        let skipped = target.host?.role == .worker ? SkippedMinors(packages, state, toward: version) : nil
        return Seen(packages: packages, state: state, situation: situation, skipped: skipped)
    }

    private static func hasEtcd(_ target: StepTarget) -> Bool {
        guard let host = target.host, host.role == .master, target.cluster.topology == .stacked else { return false }
        return target.cluster.etcdHosts.contains { $0.name == host.name }
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard let host = target.host, host.role == .master || host.role == .worker else {
            return .blocked(OperatorMessage(.invalidInput, "kubeadm upgrades masters and workers"))
        }
        let seen = try await look(facts, at: target)
        switch seen.situation {
        case .done:
            return .noop(
                host.role == .master
                    ? "control plane and kubelet configuration are at \(version)"
                    : "kubeadm is \(version), and has written the kubelet's configuration"
            )
        case .hopeless(let why):
            return .blocked(OperatorMessage(.refused, why, state: "Nothing was changed"))
        case .packageIsOld, .notBegun, .cutOff, .manifestMissing: break
        }
        guard let manager = seen.packages.manager else {
            return .blocked(OperatorMessage(.refused, "no supported package manager found (apt-get, dnf or zypper)"))
        }
        try seen.packages.requireReplaceableKubeadm()
        if Self.hasEtcd(target), let lacks = seen.state.lackOfSpace { return .blocked(lacks) }
        let images = seen.state.images.filter { $0.key.hasPrefix("kube-") }.values.map {
            $0.replacing(/(:[^:\/]*)?(@.*)?$/, with: "", maxReplacements: 1)
        }
        var changes = try await facts.require(images: images.sorted().map { "\($0):\(version.tag)" }, on: target.name)
        changes += try await seen.skipped?.requireRepositories(on: target.name, facts) ?? []
        changes += seen.skipped?.changes ?? []
        var actions = [seen.situation.remark].compactMap(\.self)
        var commands: [String] = []
        if seen.packages.version(of: "kubeadm") != version {
            let old = seen.packages.packages.first { $0.name == "kubeadm" }
            actions.append(
                "install kubeadm \(version)\(old.map { " in place of \($0.version)" } ?? "")"
                    + (old?.isHeld == true ? ", and hold it again" : "")
            )
            commands = seen.packages.preview(["kubeadm"], version, manager: manager)
        }
        if !then.isEmpty, seen.packages.version(of: "kubectl").map({ $0 != version }) == true {
            actions.append("install kubectl \(version)")
        }
        actions.append(
            host.role == .master
                ? "upgrade the control plane and the kubelet's configuration to \(version)"
                : "write the kubelet's configuration of \(version)"
        )
        if host.role == .master { actions += LeaderTest().changes(on: target, facts).map(\.summary) }
        changes.append(
            PlannedChange(
                actions.joined(separator: "; "),
                diff: host.role == .master ? seen.state.diff(to: version) : [],
                commands: commands + [(["kubeadm"] + command(on: host, target)).joined(separator: " ")]
                    + (host.role == .master
                        ? [
                            StaticPodRestart.drain, StaticPodRestart.endOfBlockingAPIServer,
                            StaticPodRestart.pauseOfKubeadm, Self.kubeletRestart,
                        ] : [])
            )
        )
        if host.role == .master {
            changes += try await addOns.remarks(on: host, accepting: acceptLoss, UnboundFacts(facts))
        }
        if host.role == .master, renewCertificates {
            changes += try await StaticPodReaders.changes(on: host.name, facts)
        }
        return .change(changes)
    }

    /// The command that will most likely run; whether kubeadm-config has the new version is known only when this host's turn comes.
    private func command(on host: Host, _ target: StepTarget) -> [String] {
        (target.isFirst && host.role == .master ? ["upgrade", "apply", version.tag, "--yes"] : ["upgrade", "node"])
            + flags(on: host, target.cluster.paths)
    }

    private func flags(on host: Host, _ paths: ClusterPaths) -> [String] {
        var flags: [String] = []
        if host.role == .master { flags.append("--certificate-renewal=\(renewCertificates)") }
        if let patches = patches ?? paths.patches, !patches.isEmpty { flags.append("--patches=\(patches)") }
        var ignored = ignorePreflightErrors.filter { !$0.isEmpty }
        if host.role == .master, addOns.replacesKubeadm {
            flags.append("--skip-phases=addon/coredns,addon/kube-proxy")
            // kubeadm runs these checks even for a skipped phase, and they fail for a CoreDNS that it does not know.
            // It refuses single names beside `all`.
            let namesAll = ignored.contains { $0.lowercased() == "all" }
            if !namesAll { ignored = (ignored + ["CoreDNSUnsupportedPlugins", "CoreDNSMigration"]).uniqued }
        }
        if !ignored.isEmpty { flags.append("--ignore-preflight-errors=\(ignored.joined(separator: ","))") }
        return flags
    }

    func perform(_ context: StepContext) async throws -> Output {
        guard let host = context.target.host else { throw StepFault("a step on this machine upgrades nothing") }
        if context.attempt > 1, !context.isAttaching, try await isUpgraded(context) {
            try await LeaderTest(isUpgrade: true).runIfDue(context)
            return Output(previous: "", command: "", log: Self.log(of: context))
        }
        if host.role == .worker { try await catchUp(host, context) }
        if upgradesAddOns(context), addOns.replacesKubeadm { try await addOns.remember(on: host, context) }
        let before = try await context.install(packages, version)
        let outcome = try await runKubeadm(on: host, version.description, part: "main", context)
        if host.role == .master, renewCertificates { try await context.restartReaders() }
        try await LeaderTest(isUpgrade: true).runIfDue(context)
        if upgradesAddOns(context) { try await addOns.run(context) }
        let removed = outcome.text.lines.compactMap { $0.wholeMatch(of: /removed (.+)/).map { String($0.1) } }
        let command = outcome.text.split(separator: "\n").last { $0.hasPrefix("command ") }
        return Output(
            previous: before["kubeadm"]?.description ?? "",
            command: command.map { String($0.dropFirst("command ".count)) } ?? "",
            log: Self.log(of: context),
            removed: removed.isEmpty ? nil : removed
        )
    }

    private func isUpgraded(_ context: StepContext) async throws -> Bool {
        guard case .done = try await look(context.freshFacts(), at: context.target).situation else { return false }
        return upgradesAddOns(context) ? try await !addOns.isUnfinished(context.freshFacts()) : true
    }

    private func upgradesAddOns(_ context: StepContext) -> Bool {
        context.target.host?.role == .master && !context.facts.ignored.contains(.addOns)
    }

    private func catchUp(_ host: Host, _ context: StepContext) async throws {
        for minor in try await look(context.freshFacts(), at: context.target).skipped?.minors ?? [] {
            context.progress("catching up: kubeadm 1.\(minor)")
            try await context.installNewestKubeadm(ofMinor: minor)
            _ = try await runKubeadm(on: host, "1.\(minor)", part: "minor-\(minor)", context)
        }
    }

    private func runKubeadm(
        on host: Host,
        _ version: String,
        part: String,
        _ context: StepContext
    ) async throws -> OperationOutcome {
        context.progress("kubeadm upgrade; a master takes minutes")
        let command = try script(on: host, context, version)
        let outcome = try await context.guardedOutcome(command, part: part, deadline: Self.timeout) { said in
            said.isEmpty ? nil : "kubeadm: \(said)"
        }
        guard outcome.exitCode == 0 else {
            let said = KubeadmOutput.failure(in: outcome.errorText)
            throw OperatorMessage(
                .stepFailed,
                said,
                state: "kubeadm's output is in \(Self.log(of: context)) on \(host.name)"
            )
        }
        return outcome
    }

    private static func log(of context: StepContext) -> String {
        "/var/lib/rollbook-host/logs/kubeadm-upgrade-\(context.run.text).log"
    }

    /// The script and its arguments are the same in every attempt; the script looks up what it needs on the host when it runs.
    private func script(on host: Host, _ context: StepContext, _ version: String) throws -> RemoteCommand {
        let cluster = context.target.cluster
        let masters = cluster.hosts(in: .master)
        let asked = masters.filter { $0.name != host.name } + masters.filter { $0.name == host.name }
        let servers = asked.map { master in
            let address = master.clusterAddress.contains(":") ? "[\(master.clusterAddress)]" : master.clusterAddress
            return "https://\(address):\(cluster.apiPort)"
        }
        let isDrained = try context.results(of: DrainNode.kind).contains {
            $0.stage == context.stage && $0.host == host.name && $0.succeeded
        }
        return RemoteCommand(
            Script.upgradeKubeadm,
            [
                cluster.paths.kubernetes, version, host.role == .master ? "master" : "worker",
                Self.hasEtcd(context.target) ? cluster.paths.etcdData : "", servers.joined(separator: " "),
                context.run.text, isDrained ? "drained" : "in-use",
            ] + flags(on: host, cluster.paths)
        )
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        let seen = try await look(context.freshFacts(), at: context.target)
        try await PackageManager.restoreHolds(seen.packages, context)
        switch seen.situation {
        case .done:
            if upgradesAddOns(context), try await addOns.isUnfinished(context.freshFacts()) {
                return .notDone(detail: "kube-proxy and CoreDNS are not upgraded yet")
            }
            if LeaderTest().isDue(in: context) { return .notDone(detail: "it has not been tested as leader") }
            let output = Output(previous: "", command: "", log: Self.log(of: context))
            return .done(output: output, detail: "it is at \(version)")
        case .packageIsOld: return .notDone(detail: "kubeadm is not at \(version)")
        case .notBegun: return .notDone(detail: "kubeadm is installed, and has not started")
        case .cutOff, .manifestMissing: return .notDone(detail: "kubeadm was interrupted; it continues when run again")
        case .hopeless(let why): return .cannotTell(detail: why)
        }
    }
}

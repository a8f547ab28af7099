import ClusterModel
import RunEngine

/// `node.revert`: gives a node the packages, the package repository and the kubelet's files that it had before an upgrade.
///
/// The node is not drained, because the API may be down. Undoing the step requires that `upgrade.remember` ran on the node earlier
/// in the same run.
struct RevertNode: RepeatableStep {
    static let kind = ControlPlanePods.repairKind
    static let summary = "Put back a node's packages and kubelet files from before an upgrade"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.undoable
    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, isDisruptive: true, isOutage: true) }
    /// A kubelet that was down is running afterwards, so it must be restarted after the restore like the other kubelets.
    var subjects: [StepSubject] { [EnsureService.subject("kubelet")] }

    @Parameter("the backup of the upgrade, which has the id of its run") var backup: String

    func facts(on target: StepTarget) -> [FactRequest] {
        [
            FactRequest(RememberedNode(before: backup, target.cluster.paths), on: target.name),
            FactRequest(KubernetesPackages(), on: target.name),
            FactRequest(KubeadmState(paths: target.cluster.paths), on: target.name),
        ]
    }

    func decide(_ reader: any FactReader, on target: StepTarget) async throws -> Decision {
        let facts = UnboundFacts(reader)
        let controlPlane = try await facts.controlPlaneVersion(before: backup, for: target)
        let record = try await facts.read(RememberedNode(before: backup, facts.cluster.paths), on: target.name)
        let now = try await facts.read(KubernetesPackages(), on: target.name)
        guard let kubelet = record.packages["kubelet"] else {
            guard let own = now.version(of: "kubelet"), own.minor > controlPlane.minor else {
                return .noop("it was not in that upgrade, and its kubelet fits \(controlPlane)")
            }
            throw OperatorMessage.refusal(
                "it was not in that upgrade, and its kubelet \(own) will be newer than the API servers",
                next: "afterwards: rollbook run node-remove --host \(target.name), then node-join"
            )
        }
        let kubeadm = try await facts.read(KubeadmState(paths: facts.cluster.paths), on: target.name).process
        guard kubeadm == 0 else {
            throw OperatorMessage.refusal(
                "kubeadm upgrade still runs there",
                next: "wait until it finishes, or: kill \(kubeadm)"
            )
        }
        var changes = Self.differing(record, now).map { name, version in
            PlannedChange("install \(name) \(version) in place of \(now.version(of: name)?.description ?? "none")")
        }
        if !record.files.isEmpty {
            changes.append(PlannedChange("put back, or remove if it did not exist then: \(record.files.listed)"))
        }
        if now.runningKubelet != kubelet {
            changes.append(PlannedChange("restart the kubelet without a drain, and wait until \(kubelet) runs"))
        }
        if now.hasPlainBinaries {
            for (name, version) in Self.differing(record, now) {
                let lack = try await BinarySource(for: target.name, facts).lack(of: [name], version)
                changes += try facts.warnings(orRefusal: .packageRepository, lack)
            }
            changes += try await facts.require(images: record.manifests.map(\.image), on: target.name)
            return Self.decision(changes)
        }
        let repository = try await facts.read(KubernetesRepository(), on: target.name)
        for version in Self.differing(record, now).map(\.version).uniqued {
            changes += try await facts.require(version, from: repository, on: target.name)
        }
        changes += try await facts.require(images: record.manifests.map(\.image), on: target.name)
        if let version = Self.repositoryVersion(record, repository) {
            changes.append(PlannedChange("take packages from the repository of \(version.release)"))
        }
        return Self.decision(changes)
    }

    private static func decision(_ changes: [PlannedChange]) -> Decision {
        changes.isEmpty ? .noop("it is as it was before that upgrade") : .change(changes)
    }

    private static func differing(
        _ record: RememberedNode.Value,
        _ now: KubernetesPackages.Value
    ) -> [(name: String, version: KubernetesVersion)] {
        record.packages.filter { now.version(of: $0.key) != $0.value }.sorted { $0.key < $1.key }.map {
            ($0.key, $0.value)
        }
    }

    /// The version whose repository the host must switch back to; nil if the host has that repository, or another that offers it.
    private static func repositoryVersion(
        _ record: RememberedNode.Value,
        _ now: KubernetesRepository.Value
    ) -> KubernetesVersion? {
        guard let kubeadm = record.packages["kubeadm"], let minor = now.entry(toward: kubeadm.minor)?.minor else {
            return nil
        }
        // dnf and zypper also list the installed version, which proves nothing about the repository.
        let isOffered = now.manager == .apt && now.offered.contains(kubeadm)
        return minor == kubeadm.minor || isOffered ? nil : kubeadm
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let kubelet = try await putBack(from: backup, context)
        try await UpgradeKubelet.restart(to: kubelet, in: context, part: "restart")
        return StepNote()
    }

    func undo(_ output: StepNote, _ context: StepContext) async throws {
        // Once the old API servers have started, they stay, and no kubelet may be newer than they are.
        guard try context.resultsOfAllStages(of: StartControlPlane.kind).allSatisfy(\.wasSkipped) else { return }
        let kubelet = try await putBack(from: context.run.text, context)
        do { try await UpgradeKubelet.restart(to: kubelet, in: context, part: "restart") } catch let problem
            as OperatorMessage
            where problem.code == .stepFailed
        {
            // This kubelet failure may be the reason for the rollback, and must not keep the other nodes from being restored.
            throw OperatorMessage(
                .partial,
                problem.event,
                state: "It has its packages and files again",
                next: problem.next
            )
        }
    }

    /// Returns the version of the kubelet that is installed afterwards.
    private func putBack(from run: String, _ context: StepContext) async throws -> KubernetesVersion {
        let (facts, host, paths) = (context.freshFacts(), context.target.name, context.cluster.paths)
        let record = try await facts.read(RememberedNode(before: run, paths), on: host)
        guard let kubelet = record.packages["kubelet"] else {
            throw OperatorMessage(.stepFailed, "it has no record of what it had before run \(run)")
        }
        // Pull the images before any change, because the kubelet may have removed them since the upgrade.
        let images = RemoteCommand(Script.pullImages, record.manifests.map(\.image))
        try await context.guarded(images, part: "images", deadline: .minutes(20))
        let repository = try await facts.read(KubernetesRepository(), on: host)
        if let version = Self.repositoryVersion(record, repository), try await PlainBinaries(in: context) == nil {
            _ = try await ConfigureRepository(parameters: ["version": version.parameter]).perform(context)
        }
        // Install all packages, whatever is installed now, so that each attempt sends the same commands.
        try await context.install(record.packages)
        let files = RemoteCommand(Script.revertKubeletFiles, [paths.kubernetes, run])
        try await context.guarded(files, part: "files", deadline: .minutes(1))
        return kubelet
    }
}

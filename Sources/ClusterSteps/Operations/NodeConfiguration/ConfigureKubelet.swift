import ClusterModel
import RunEngine

/// `kubelet.settings`: changes keys of a drained node's kubelet configuration, or leaves them as they were.
///
/// A starting kubelet admits its pods again, and kills those that no longer fit, so the node must be drained.
struct ConfigureKubelet: RepeatableStep {
    static let kind = "kubelet.settings"
    static let summary =
        "Apply the kubelet's section of a settings file to a drained node, and roll back if it does not work"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.irreversible(
        reason: "only settings that fail are rolled back; for others, run control-plane-settings with the old values"
    )
    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, isDisruptive: true) }

    private static let configuration = "/var/lib/kubelet/config.yaml"
    /// The saved configuration, which exists from a change until the change is verified or rolled back; the second path is format 1.
    private static let saved = [
        SavedFiles("kubelet").old(configuration), "/var/lib/rollbook-host/kubelet-settings/before.yaml",
    ]
    private static let files = FileTexts([configuration] + saved)

    private static func hasUnverifiedChange(_ files: [String: String]) -> Bool { saved.contains { files[$0] != nil } }

    @Parameter("the settings file on the admin machine") var file: String
    @Parameter("how long a kubelet may take to start a pod, and to report to the API") var timeout = Duration.minutes(1)
    /// Filled in when the plan is made.
    var change: ConfigurationChange?

    var hasNothingToApply: Bool { change == nil }

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        try ConfigurationChange.completing(parameters, for: .kubelet, at: location, views)
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        [FactRequest(Self.files, on: target.name), FactRequest(NodeLayout(target.cluster.paths), on: target.name)]
            + (change?.factsOfCheck(on: target.name) ?? [])
    }

    private func configuration(in files: [String: String]) throws -> String {
        guard let text = files[Self.configuration] else {
            throw OperatorMessage.refusal("there is no \(Self.configuration)", next: "rollbook plan node-join")
        }
        return text
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard let change else { return .noop("the file has no settings for kubelets") }
        try await requireFileIsRead(facts, on: target.name)
        let files = try await facts.read(Self.files, on: target.name)
        let old = try configuration(in: files)
        let new = try change.applied(to: old)
        guard new != old || Self.hasUnverifiedChange(files) else { return .noop("its kubelet has these settings") }
        try await change.requireKnownKeys(on: target.name, facts)
        let edit =
            new == old
            ? PlannedChange("verify the interrupted change of \(Self.configuration)")
            : PlannedChange("change \(Self.configuration)", diff: try change.diff(from: old))
        var changes = [edit]
        changes += try Self.lostThresholds(from: old, to: new)
        changes += try Self.removedCheckpoints(from: old, to: new)
        changes.append(PlannedChange("restart the kubelet, and start a test pod; roll back if that fails"))
        return .change(changes + (try awaitedApproval(from: old, to: new)))
    }

    /// Otherwise the run would drain the node, and only then find that the change has no effect.
    private func requireFileIsRead(_ facts: any FactReader, on host: HostName) async throws {
        guard case .seen(let layout) = await facts.look(at: NodeLayout(facts.cluster.paths), on: host),
            let read = layout.kubelet?.configuration.first, read != Self.configuration
        else { return }
        throw OperatorMessage.refusal(
            "its kubelet reads \(read), and not kubeadm's \(Self.configuration)",
            next: "change that file with the tool that writes it"
        )
    }

    /// A kubelet that is given one threshold has none of its defaults.
    ///
    /// Source: kubernetes.io "Node-pressure Eviction", "Hard eviction thresholds".
    private static func lostThresholds(from old: String, to new: String) throws -> [PlannedChange] {
        let (before, after) = (try JSONValue(yaml: old), try JSONValue(yaml: new))
        guard before["evictionHard"]?.objectValue == nil,
            after["mergeDefaultEvictionSettings"] != .string("true"),
            let given = after["evictionHard"]?.objectValue
        else { return [] }
        let defaults = [
            "memory.available", "nodefs.available", "nodefs.inodesFree", "imagefs.available", "imagefs.inodesFree",
        ]
        let lost = defaults.filter { given[$0] == nil }
        return lost.isEmpty ? [] : [PlannedChange("this turns off the kubelet's default eviction for \(lost.listed)")]
    }

    /// What `restart_with` of the script removes.
    private static func removedCheckpoints(from old: String, to new: String) throws -> [PlannedChange] {
        let (before, after) = (try JSONValue(yaml: old), try JSONValue(yaml: new))
        let reservations = [
            ("cpu", ["reservedSystemCPUs", "cpuManagerPolicyOptions"]), ("memory", ["reservedMemory"]),
        ]
        return reservations.compactMap { manager, ownKeys in
            let policy = "\(manager)ManagerPolicy"
            let deleting = "delete /var/lib/kubelet/\(manager)_manager_state, the checkpoint of the old"
            if before[policy] != after[policy] { return PlannedChange("\(deleting) policy") }
            let isStatic = before[policy]?.stringValue?.lowercased() == "static"
            let isChanged = (ownKeys + ["kubeReserved", "systemReserved"]).contains { before[$0] != after[$0] }
            return isStatic && isChanged ? PlannedChange("\(deleting) reservations") : nil
        }
    }

    /// Kubernetes itself approves no request for a kubelet's serving certificate.
    ///
    /// Source: kubernetes.io "TLS bootstrapping", "Certificate rotation".
    private func awaitedApproval(from old: String, to new: String) throws -> [PlannedChange] {
        func bootstraps(_ text: String) throws -> Bool {
            try JSONValue(yaml: text)["serverTLSBootstrap"] == .string("true")
        }
        guard try bootstraps(new), try !bootstraps(old) else { return [] }
        return [
            PlannedChange(
                "the kubelet requests a serving certificate: you or an approver must approve it within \(timeout.brief), "
                    + "or the change is rolled back",
                commands: ["kubectl certificate approve NAME"]
            )
        ]
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        guard let change else { return StepNote() }
        let files = try await context.freshFacts().read(Self.files, on: context.target.name)
        var proof = KubeletProof(of: try context.target.requiredHost)
        // Take the baseline only before the first change, because later problems may come from the change itself.
        if !Self.hasUnverifiedChange(files) { try await proof.recordBaseline(context) }

        let command = RemoteCommand(
            Script.changeKubelet,
            [try change.applied(to: configuration(in: files)), String(timeout.components.seconds)]
        )
        let outcome = try await context.guardedOutcome(command, deadline: timeout * 2 + .minutes(5)) {
            $0.isEmpty ? nil : $0
        }
        let isUntested = outcome.ending(earlier: [4: .untested]) == .untested
        guard outcome.ending() == .done || isUntested else { throw failure(outcome, context) }
        if let problem = try await proof.problem(within: timeout, context) {
            let undo = RemoteCommand(Script.changeKubeletUndo, [problem])
            throw failure(try await context.guardedOutcome(undo, part: "back", deadline: .minutes(5)), context)
        }
        try await context.output(of: RemoteCommand(Script.changeKubeletEnd))
        let untested = "\(context.target.name): no test pod started before the change, so none was tried after it"
        let warnings = [isUntested ? untested : nil, await proof.overridden(change, context)].compactMap(\.self)
        return StepNote(warnings.isEmpty ? nil : warnings.joined(separator: "; "))
    }

    private func failure(_ outcome: OperationOutcome, _ context: StepContext) -> OperatorMessage {
        let isRolledBack = outcome.ending(earlier: [3: .rolledBack]) == .rolledBack
        return OperatorMessage(
            .stepFailed,
            outcome.reason,
            state: isRolledBack
                ? "The node has its old configuration again, still drained" : "The node is still drained",
            next: isRolledBack
                ? "fix the file, and run it again" : Diagnosis.journal(of: "kubelet", on: context.target.name)
        ).continued(by: isRolledBack ? .abandon : nil)
    }
}

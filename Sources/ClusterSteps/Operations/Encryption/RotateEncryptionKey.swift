import ClusterModel
import RunEngine

/// `encryption.rotate`: takes an API server through one phase of a change of the key that encrypts Secrets in etcd.
struct RotateEncryptionKey: RepeatableStep {
    static let kind = "encryption.rotate"
    static let summary = "Take an API server through one phase of a rotation of the encryption key"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.irreversible(
        reason: "data may be encrypted with the new key; encryption-rotate can start again from here"
    )
    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, isDisruptive: true) }

    enum Phase: String, ParameterValue, CaseIterable { case read, write, drop }

    @Parameter("the phase; all phases run in this order, in one run") var phase: Phase

    func facts(on target: StepTarget) -> [FactRequest] {
        [FactRequest(EncryptionConfiguration.fact(target.cluster.paths), on: target.name)]
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let own = try await EncryptionConfiguration.required(of: target.name, facts)
        try own.requireRotatable()
        if let absent = facts.cluster.hosts(in: .master).first(where: { target.without.contains($0.name) }) {
            throw OperatorMessage.refusal(
                "\(absent.name) is left out, and could not read with the new key",
                next: "rollbook run encryption-rotate, for all masters"
            )
        }
        try await facts.requireRestartablePods(on: target.name)
        let action =
            switch phase {
            case .read: "add a new key to \(own.path), for reading only"
            case .write: "encrypt \(try own.resources.listed) with the new key"
            case .drop: "remove all other keys from \(own.path); backups keep them"
            }
        let warnings = phase == .read && target.isFirst ? await unrecorded(facts, on: target) : []
        return .change([
            PlannedChange(
                "\(action); restart the API server",
                diff: warnings,
                commands: StaticPodRestart.commandsOfChange(to: ["kube-apiserver"])
            )
        ])
    }

    /// A master that kubeadm writes without the flag could read no Secret.
    ///
    /// Upgrades and joins refuse that; this is only an early warning.
    private func unrecorded(_ facts: any FactReader, on target: StepTarget) async -> [String] {
        guard facts.cluster.paths.patches == nil, let master = target.host else { return [] }
        let recorded = ConfigMapText.kubeadm(KubernetesAPI(on: master, in: facts.cluster))
        guard case .seen(let text) = await UnboundFacts(facts).look(at: recorded, on: master.name),
            !text.isEmpty, !text.contains("encryption-provider-config")
        else { return [] }
        return [
            "  kubeadm-config lacks --encryption-provider-config: rollbook run control-plane-settings --adopt"
        ]
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let name = EncryptionConfiguration.keyName(of: context.run)
        var own = try await EncryptionConfiguration.required(of: context.target.name, context.facts)
        var shared: BlockYAML.Entry?
        for master in context.cluster.hosts(in: .master) {
            let found = try await EncryptionConfiguration.required(of: master.name, context.facts).providers.first {
                $0.joined().contains(name)
            }
            guard phase == .read || found != nil else {
                throw OperatorMessage.refusal(
                    "\(master.name) cannot read with the new key",
                    next: "rollbook run encryption-rotate, for all masters"
                )
            }
            shared = shared ?? found
        }
        let provider = try shared ?? own.provider(named: name, secret: EncryptionConfiguration.newSecret())
        switch phase {
        case .read: try own.read(with: [provider])
        case .write: try own.write(with: provider)
        case .drop:
            guard try context.results(of: "encryption.prove").contains(where: \.succeeded) else {
                throw OperatorMessage.refusal(
                    "no snapshot has shown that the old keys are unused",
                    next: "put encryption.prove before this step"
                )
            }
            try own.dropKeys(besides: provider)
        }
        var files = try await context.facts.read(
            FileTexts([ControlPlaneSettings.Component.apiServer.manifest(in: context.cluster.paths)]),
            on: context.target.name
        )
        files[own.path] = own.text
        try await context.changeControlPlane(files, within: .minutes(3))
        // The old files contain keys.
        try await context.discardOldFiles()
        return StepNote()
    }
}

import ClusterModel
import RunEngine

/// `certificates.install`: installs certificates that an external CA has signed, and restarts the control plane.
///
/// The plan checks each certificate on its master, so a wrong file blocks the run before any master changes.
struct InstallCertificates: RepeatableStep, SigningFolderStep {
    static let kind = "certificates.install"
    static let summary = "Check and install externally signed certificates on a master"
    static let stepClass = StepClass.guarded
    var traits: StepTraits { StepTraits(Self.stepClass, isDisruptive: true) }

    @Parameter("on the admin machine, with HOST/CA/NAME.crt") var folder: String

    /// A request without its certificate counts too, so that the missing certificate is reported.
    private func offered(_ facts: any FactReader, for host: HostName) throws -> [KubeadmCertificate] {
        try KubeadmCertificate.all(in: facts.cluster.paths).filter { leaf in
            try [".csr", ".crt"].contains { try SigningFolder(path: folder).has($0, of: leaf, on: host, facts) }
        }
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let (signed, leaves) = (SigningFolder(path: folder), try offered(facts, for: target.name))
        guard !leaves.isEmpty else {
            if try signed.has(".crt", of: .kubelet(in: facts.cluster.paths), on: target.name, facts) {
                return .noop("only the kubelet has a new certificate")
            }
            throw OperatorMessage.refusal(
                "there are no certificates below \(folder)/\(target.name)",
                next: "rollbook run certificates-request --folder \(folder)"
            )
        }
        let new = try await signed.new(of: leaves, on: target.name, facts)
        guard !new.isEmpty else { return .noop("the certificates are already installed") }
        try await facts.requireRestartablePods(on: target.name)
        let hasKubeadm = try await facts.read(IssuingMaster(facts.cluster.paths), on: target.name).kubeadm != nil
        let install = PlannedChange(
            "install \(new.listed), then restart the control plane, one component at a time",
            diff: hasKubeadm ? [] : ["  checked with openssl only: there is no kubeadm on this master"],
            commands: StaticPodRestart.commands(for: StaticPodRestart.components)
        )
        let readers = try await StaticPodReaders.changes(on: target.name, facts)
        return .change([install] + readers + LeaderTest().changes(on: target, facts))
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let (host, facts) = (context.target.name, context.facts)
        let signed = try SigningFolder(path: folder).arguments(for: offered(facts, for: host), on: host, facts)
        let arguments = [context.run.text] + signed
        try await context.guarded(
            context.cluster.paths.command(Script.installCertificates, arguments),
            deadline: .minutes(2)
        )
        try await context.restart(StaticPodRestart.components)
        try await context.guarded(RenewalScript.end(of: context.run.text), part: "end", deadline: .minutes(1))
        return StepNote("signed certificates installed")
    }
}

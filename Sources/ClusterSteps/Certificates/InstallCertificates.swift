import ClusterModel
import RunEngine

/// `certificates.install`: installs certificates that an external authority has signed, and restarts the control plane.
///
/// Each is checked on its master when the plan is made, so one wrong file refuses the run before any master changes.
struct InstallCertificates: RepeatableStep {
    static let kind = "certificates.install"
    static let summary = "Check and install externally signed certificates on a master"
    static let stepClass = StepClass.guarded
    var traits: StepTraits { StepTraits(Self.stepClass, isDisruptive: true) }

    @Parameter("on the controller, with HOST/AUTHORITY/NAME.crt") var folder: String

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        try RequestCertificates.completed(parameters, at: location, views)
    }

    /// Names and certificates, in turns; anything else in the files, such as a key, stays here.
    private func signed(_ facts: any FactReader, for host: HostName) throws -> [String] {
        let files = try facts.view((any RunbookFiles).self)
        return try KubeadmCertificate.all(in: facts.cluster.paths).flatMap { leaf -> [String] in
            let path = RequestCertificates.path(of: leaf, of: host, in: folder)
            guard [".csr", ".crt"].contains(where: { (try? files.read(path + $0)) != nil }) else { return [] }
            let text = String(decoding: try files.read(path + ".crt"), as: UTF8.self).lines.asText
            let blocks = text.matches(of: /-----BEGIN CERTIFICATE-----[A-Za-z0-9+\/=\s]+-----END CERTIFICATE-----/)
            return [leaf.name, blocks.map(\.output).joined(separator: "\n")]
        }
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let signed = try signed(facts, for: target.name)
        guard !signed.isEmpty else {
            throw OperatorMessage.refusal(
                "there are no certificates below \(folder)/\(target.name)",
                next: "rollbook run certificates-request --set folder=\(folder)"
            )
        }
        let new = try await facts.read(
            SignedCertificates(command: facts.cluster.paths.command(Script.signedCertificates, signed)),
            on: target.name
        )
        guard !new.isEmpty else { return .noop("they are installed already") }
        return .change([PlannedChange("install \(new.listed), then restart the control plane, one component at a time")]
        )
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let arguments = [context.run.text] + (try signed(context.facts, for: context.target.name))
        try await context.guarded(
            context.cluster.paths.command(Script.installCertificates, arguments),
            deadline: .minutes(2)
        )
        try await context.restart(StaticPodRestart.components)
        try await context.guarded(RenewalScript.end(of: context.run.text), part: "end", deadline: .minutes(1))
        return StepNote("signed certificates installed")
    }
}

/// Those of the offered certificates that are not in use yet; reading it fails if one of them is wrong.
struct SignedCertificates: ChangingFact {
    static let name = "certificates.signed"
    let command: RemoteCommand

    func parse(_ answer: ProbeBatch.Answer) throws -> [String] { try SectionedOutput(succeeded: answer).lines("new") }
}

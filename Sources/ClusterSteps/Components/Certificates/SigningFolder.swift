import ClusterModel
import RunEngine

/// The folder on the admin machine for requests to an external CA and its signed certificates: `HOST/CA/NAME.csr` and `.crt`.
struct SigningFolder {
    /// Empty where none was given.
    let path: String

    /// A step's parameters, with `folder` as an absolute path.
    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        guard let folder = parameters["folder"]?.stringValue, !folder.isEmpty else { return parameters }
        let path = try views.get((any RunbookFiles).self).path(of: folder, namedIn: location)
        return parameters.merging(["folder": .string(path)]) { $1 }
    }

    /// The path without its extension; built only from known names, never from a host's output.
    func file(of leaf: KubeadmCertificate, on host: HostName) -> String {
        "\(path)/\(host)/\(leaf.authority.replacing("/", with: "-"))/\(leaf.name)"
    }

    func has(_ ending: String, of leaf: KubeadmCertificate, on host: HostName, _ facts: any FactReader) throws -> Bool {
        try !path.isEmpty && facts.view((any RunbookFiles).self).exists(file(of: leaf, on: host) + ending)
    }

    /// The certificates in a leaf's file; anything else in it, such as a key, is not sent to the host.
    func certificate(of leaf: KubeadmCertificate, on host: HostName, _ facts: any FactReader) throws -> String {
        let bytes = try facts.view((any RunbookFiles).self).read(file(of: leaf, on: host) + ".crt")
        let text = String(decoding: bytes, as: UTF8.self).lines.asText
        let blocks = text.matches(of: /-----BEGIN CERTIFICATE-----[A-Za-z0-9+\/=\s]+-----END CERTIFICATE-----/)
        return blocks.map(\.output).joined(separator: "\n")
    }

    /// Alternating names and certificates, as scripts take them.
    func arguments(for leaves: [KubeadmCertificate], on host: HostName, _ facts: any FactReader) throws -> [String] {
        try leaves.flatMap { [$0.name, try certificate(of: $0, on: host, facts)] }
    }

    /// Checks these certificates on the host, and returns the names of those that are not in use yet.
    func new(of leaves: [KubeadmCertificate], on host: HostName, _ facts: any FactReader) async throws -> [String] {
        let command = facts.cluster.paths.command(
            Script.signedCertificates,
            try arguments(for: leaves, on: host, facts)
        )
        return try await facts.read(SignedCertificates(command: command), on: host)
    }

    /// The refusal of a recovery that needs a certificate which is not here.
    func lacks(_ leaf: KubeadmCertificate, on host: HostName) -> OperatorMessage {
        let external = "\(leaf.authority).key is not on the master (external CA)"
        guard path.isEmpty else {
            return .refusal(
                "\(external), and there is no \(file(of: leaf, on: host)).crt",
                next: "have its request signed; rollbook run certificates-request --folder \(path) writes it"
            )
        }
        return .refusal(
            external,
            next: "rollbook run certificates-request --folder requests, then run this again with --folder requests"
        )
    }
}

/// A step with the parameter `folder`, which its plan records as an absolute path.
protocol SigningFolderStep: Step {}

extension SigningFolderStep {
    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        try SigningFolder.completed(parameters, at: location, views)
    }
}

/// The signed certificates that are not in use yet; reading it fails if one of them is wrong.
struct SignedCertificates: ChangingFact {
    static let name = "certificates.signed"
    let command: RemoteCommand

    func parse(_ answer: ProbeBatch.Answer) throws -> [String] { try SectionedOutput(succeeded: answer).lines("new") }
}

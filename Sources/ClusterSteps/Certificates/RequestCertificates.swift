import ClusterModel
import RunEngine

/// Where steps leave files for the operator; the composition root provides it.
package protocol OperatorFiles: Sendable {
    /// Writes a file on the controller, with its folders.
    func write(_ text: String, to path: String) throws
}

/// `certificates.request`: writes a signing request for each of a master's certificates, for an authority whose key is elsewhere.
///
/// The requests are for the keys in use, so nothing waits on the master for the answer.
struct RequestCertificates: RepeatableStep {
    static let kind = "certificates.request"
    static let summary = "Write signing requests for a master's certificates to the controller"
    static let stepClass = StepClass.read

    @Parameter("on the controller; gets HOST/AUTHORITY/NAME.csr") var folder: String

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        let path = try views.get((any RunbookFiles).self).path(
            of: parameters["folder"]?.stringValue ?? "",
            namedIn: location
        )
        return parameters.merging(["folder": .string(path)]) { $1 }
    }

    /// Without its extension; made of known names only, never of what a host says.
    static func path(of leaf: KubeadmCertificate, of host: HostName, in folder: String) -> String {
        "\(folder)/\(host)/\(leaf.authority.replacing("/", with: "-"))/\(leaf.name)"
    }

    func facts(on target: StepTarget) -> [FactRequest] { target.certificateFacts }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let count = try await facts.certificates(on: target.name).leaves.count
        return .change([PlannedChange("write \(count) signing requests below \(folder)/\(target.name)")])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        for leaf in KubeadmCertificate.all(in: context.cluster.paths) {
            let request = try await context.output(
                of: context.cluster.paths.command(Script.requestCertificate, [leaf.name])
            )
            guard !request.isEmpty else { continue }
            try context.service((any OperatorFiles).self).write(
                request,
                to: Self.path(of: leaf, of: context.target.name, in: folder) + ".csr"
            )
        }
        return StepNote(
            "put each signed NAME.crt beside its NAME.csr, then: rollbook run certificates-install --set folder=\(folder)"
        )
    }
}

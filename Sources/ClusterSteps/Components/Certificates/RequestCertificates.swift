import ClusterModel
import RunEngine

/// Where steps leave files for the operator; the composition root provides it.
package protocol OperatorFiles: Sendable {
    /// Writes a file on the admin machine, and creates its folders.
    func write(_ text: String, to path: String) throws
}

/// `certificates.request`: writes a signing request for each of a node's certificates, for a CA whose key is elsewhere.
///
/// The requests are for the keys in use, so no new key has to be stored on the node until they are signed.
struct RequestCertificates: RepeatableStep, SigningFolderStep {
    static let kind = "certificates.request"
    static let summary = "Write signing requests for a node's certificates to the admin machine"
    static let stepClass = StepClass.read

    @Parameter("on the admin machine; receives HOST/CA/NAME.csr") var folder: String

    func facts(on target: StepTarget) -> [FactRequest] { target.certificateFacts }

    /// A request is made of the certificate and the key in use.
    private func requested(_ state: PKIState.Value, _ paths: ClusterPaths) -> [KubeadmCertificate] {
        (KubeadmCertificate.all(in: paths) + [.kubelet(in: paths)]).filter { leaf in
            state[leaf.name].map { ![.unreadable, .mismatched, .handMade].contains($0.condition) } ?? false
        }
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let paths = facts.cluster.paths
        if try !target.requiredHost.has(.master),
            case .couldNotLook(let why) = await facts.look(at: PKIState(paths), on: target.name)
        {
            return .warning("no signing request for the kubelet: \(why.event)", next: why.next)
        }
        let state = try await facts.certificates(on: target.name)
        let names = requested(state, paths).map(\.name)
        let left = state.certificates.filter { $0.name != $0.authority && !names.contains($0.name) }
        let notes = left.map { "\($0.path) gets no request: it is damaged, or not in kubeadm's format" }
        guard !names.isEmpty else { return notes.first.map { .warning($0) } ?? .noop("this host is not a node") }
        let what = names.count == 1 ? "a signing request" : "\(names.count) signing requests"
        return .change([PlannedChange("write \(what) below \(folder)/\(target.name)", diff: notes.map { "  \($0)" })])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let (paths, host) = (context.cluster.paths, context.target.name)
        for leaf in requested(try await context.facts.certificates(on: host), paths) {
            let request = try await context.output(of: paths.command(Script.requestCertificate, [leaf.name]))
            let file = SigningFolder(path: folder).file(of: leaf, on: host) + ".csr"
            try context.service((any OperatorFiles).self).write(request, to: file)
        }
        return StepNote(
            "put each signed NAME.crt beside its NAME.csr, then: rollbook run certificates-install --folder \(folder)"
                + " (if the old ones have expired, use certificates-recover instead)"
        )
    }
}

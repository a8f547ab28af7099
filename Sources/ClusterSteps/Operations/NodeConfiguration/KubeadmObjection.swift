import ClusterModel
import RunEngine

/// The error that a node's kubeadm reports for the keys of a change; empty if the keys are valid.
///
/// The kubelet and kube-proxy only log a key that they do not know, and start without it.
struct KubeadmObjection: ChangingFact {
    static let name = "kubeadm.objection"

    let command: RemoteCommand

    init(to document: String) { command = RemoteCommand(Script.validateConfiguration, [document]) }

    func parse(_ answer: ProbeBatch.Answer) throws -> String {
        try SectionedOutput(succeeded: answer).line("objection")
    }
}

extension ConfigurationChange {
    /// A configuration with only the changed keys, so that faults in existing keys are not blamed on this change.
    var document: String { get throws { try applied(to: program.emptyConfiguration) } }

    func factsOfCheck(on host: HostName) -> [FactRequest] {
        (try? [FactRequest(KubeadmObjection(to: document), on: host)]) ?? []
    }

    func requireKnownKeys(on host: HostName, _ facts: any FactReader) async throws {
        let objection = try await facts.read(KubeadmObjection(to: document), on: host)
        guard !objection.isEmpty else { return }
        throw OperatorMessage.refusal(
            "kubeadm refuses \(program.rawValue).set: \(objection)",
            next:
                "correct it in the settings file; kubernetes.io/docs/reference/config-api has the keys and their types"
        )
    }
}

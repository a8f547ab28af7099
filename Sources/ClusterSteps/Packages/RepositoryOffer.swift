import ClusterModel
import RunEngine

/// What a repository that a host does not use yet is seen to lack: `version`, or the `repository` itself.
struct RepositoryLack: ChangingFact {
    static let name = "kubernetes.repository-lack"
    let command: RemoteCommand

    init(of address: String, _ version: KubernetesVersion) {
        command = RemoteCommand(Script.repositoryLack, [address, version.description])
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> [String] { try SectionedOutput(complete: answer).lines("lacks") }
}

extension FactReader {
    func require(_ version: KubernetesVersion, in address: String, on host: HostName) async throws {
        guard address.hasPrefix("http"),
            case .seen(let lacks) = await look(at: RepositoryLack(of: address, version), on: host), !lacks.isEmpty
        else { return }
        throw OperatorMessage.refusal(
            lacks == ["version"]
                ? "the repository \(address) has no kubeadm \(version)" : "there is no repository at \(address)",
            next: "check the version and the repository's address"
        )
    }
}

import ClusterModel
import RunEngine

/// The kubeadm versions in a repository, which need not be configured on the host yet.
struct RepositoryOffer: ChangingFact {
    static let name = "kubernetes.repository-offer"
    let command: RemoteCommand

    init(at address: RepositoryURL) { command = RemoteCommand(Script.repositoryOffer, [address.withoutLogin]) }

    enum Value: Codable, Sendable, Hashable {
        /// The oldest first.
        case versions([KubernetesVersion])
        case noRepository
        /// curl could not list the versions; the package manager may have a proxy or credentials that curl lacks.
        case notListed
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        if try !output.lines("absent").isEmpty { return .noRepository }
        let versions = Set(try output.lines("versions").compactMap { KubernetesVersion($0) })
        return versions.isEmpty ? .notListed : .versions(versions.sorted())
    }
}

extension FactReader {
    func offer(at address: RepositoryURL, on host: HostName) async -> RepositoryOffer.Value {
        guard address.description.hasPrefix("http"),
            case .seen(let offer) = await look(at: RepositoryOffer(at: address), on: host)
        else { return .notListed }
        return offer
    }

    /// Refuses if the host's mirror has a folder for each minor version, and is known to lack this version.
    func require(
        _ version: KubernetesVersion,
        from repository: KubernetesRepository.Value,
        on host: HostName
    ) async throws {
        let address = repository.address(ofMinor: version.minor)
        if address.isFolder(of: version) { try await require(version, in: address, on: host) }
    }

    /// Refuses if the repository is known to lack the version.
    func require(_ version: KubernetesVersion, in address: RepositoryURL, on host: HostName) async throws {
        let next = "check the version and the repository's address"
        switch await offer(at: address, on: host) {
        case .noRepository: throw OperatorMessage.refusal("there is no repository at \(address)", next: next)
        case .versions(let versions) where !versions.contains(version):
            throw OperatorMessage.refusal("the repository \(address) has no kubeadm \(version)", next: next)
        case .versions, .notListed: break
        }
    }
}

extension KubernetesRepository.Value {
    /// Where the host would get the packages of a minor.
    func address(ofMinor minor: Int) -> RepositoryURL {
        (entry(toward: minor)?.url ?? .official(manager ?? .apt)).ofMinor(minor)
    }
}

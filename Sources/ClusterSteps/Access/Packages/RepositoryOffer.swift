import ClusterModel
import RunEngine

/// The kubeadm versions that a host's package manager would offer after a switch to the repository of a minor version.
struct RepositoryOffer: ChangingFact {
    static let name = "kubernetes.repository-offer"
    let command: RemoteCommand

    /// `address` takes the place of the host's own.
    init(ofMinor minor: Int, at address: RepositoryURL? = nil) {
        command = RemoteCommand(Script.repositoryOffer, [String(minor), address?.ofMinor(minor).withoutLogin ?? ""])
    }

    enum Value: Codable, Sendable, Hashable {
        /// The oldest first.
        case versions([KubernetesVersion])
        case noRepository
        /// With the package manager's error.
        case unreadable(String)
        /// The package manager gave neither a version nor an error.
        case notListed

        var listed: [KubernetesVersion] {
            guard case .versions(let versions) = self else { return [] }
            return versions
        }

        /// Why the repository does not provide a version that fits; nil if it does, or if that is not known.
        func lack(of wanted: String, at place: String, _ fits: (KubernetesVersion) -> Bool) -> String? {
            switch self {
            case .noRepository: "there is no repository at \(place)"
            case .unreadable(let error): "the repository \(place) cannot be read: \(error)"
            case .versions(let versions):
                versions.contains(where: fits) ? nil : "the repository \(place) has no kubeadm \(wanted)"
            case .notListed: nil
            }
        }
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        if try !output.lines("absent").isEmpty { return .noRepository }
        if let error = try? output.lines("problem").first {
            return .unreadable(String(error.drop { " ->".contains($0) }).withLoginsMasked)
        }
        let versions = Set(try output.lines("versions").compactMap { KubernetesVersion($0) })
        return versions.isEmpty ? .notListed : .versions(versions.sorted())
    }
}

extension FactReader {
    func offer(ofMinor minor: Int, at address: RepositoryURL? = nil, on host: HostName) async -> RepositoryOffer.Value {
        guard case .seen(let offer) = await look(at: RepositoryOffer(ofMinor: minor, at: address), on: host) else {
            return .notListed
        }
        return offer
    }

    /// What would keep a host from installing a version; nil if its lists have it now.
    func lack(
        of version: KubernetesVersion,
        in repository: KubernetesRepository.Value,
        on host: HostName
    ) async -> Obstacle? {
        guard !repository.offered.contains(version) else { return nil }
        let offer = await offer(ofMinor: version.minor, on: host)
        let text = offer.lack(of: version.description, at: repository.place(ofMinor: version.minor)) { $0 == version }
        let file = repository.entry(toward: version.minor)?.file ?? "a repository file of the host"
        let next = "check the version and your mirror; if \(version.release) has another address, add it to \(file)"
        return text.map { Obstacle($0, next: next) }
    }

    /// Refuses if the host cannot get the version from its own repository; returns the warning if the operator has ignored that.
    func require(
        _ version: KubernetesVersion,
        from repository: KubernetesRepository.Value,
        on host: HostName
    ) async throws -> [PlannedChange] {
        try warnings(orRefusal: .packageRepository, await lack(of: version, in: repository, on: host))
    }

    /// The same for an address that the operator has given.
    ///
    /// An error of the package manager proves nothing here: it gets no login, and a new host may lack CA certificates.
    func require(
        _ version: KubernetesVersion,
        in address: RepositoryURL,
        on host: HostName
    ) async throws -> [PlannedChange] {
        let offer = await offer(ofMinor: version.minor, at: address, on: host)
        if case .unreadable = offer { return [] }
        let text = offer.lack(of: version.description, at: address.ofMinor(version.minor).description) { $0 == version }
        let lack = text.map { Obstacle($0, next: "check the version and the repository's address") }
        return try warnings(orRefusal: .packageRepository, lack)
    }

    /// Refuses because of an obstacle, unless `--ignore` names the guess; then returns the line for the plan.
    func warnings(orRefusal guess: Guess, _ obstacle: Obstacle?) throws -> [PlannedChange] {
        guard let obstacle else { return [] }
        return [PlannedChange(try ignored.warning(orRefusal: guess, obstacle.text, next: obstacle.next))]
    }
}

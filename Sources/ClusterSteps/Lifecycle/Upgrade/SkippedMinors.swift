import ClusterModel
import RunEngine

/// The minor versions whose `kubeadm upgrade node` a worker has missed, because it was left out of those upgrades.
///
/// Each kubeadm migrates a node's files only from the previous minor version, so none may be skipped.
struct SkippedMinors {
    let minors: [Int]
    private let hasPlainBinaries: Bool

    init(_ packages: KubernetesPackages.Value, _ state: KubeadmState.Value, toward wanted: KubernetesVersion) {
        hasPlainBinaries = packages.hasPlainBinaries
        guard let kubeadm = packages.version(of: "kubeadm") else {
            minors = []
            return
        }
        let isAheadOfKubelet = packages.version(of: "kubelet").map { $0.minor < kubeadm.minor } ?? false
        let hasNotRun = isAheadOfKubelet && (!state.hasWrittenKubelet || !state.begun.isEmpty)
        minors = Array(stride(from: hasNotRun ? kubeadm.minor : kubeadm.minor + 1, to: wanted.minor, by: 1))
    }

    /// Refuses if the host cannot get one of these minor versions; returns the warnings if the operator has ignored that.
    func requireRepositories(on host: HostName, _ facts: any FactReader) async throws -> [PlannedChange] {
        var warnings: [PlannedChange] = []
        for minor in minors {
            guard let reason = try await lack(ofMinor: minor, on: host, facts) else { continue }
            let lack = Obstacle(
                "it has missed kubeadm 1.\(minor), and \(reason)",
                next: "add that minor version to your mirror, or remove the node and join it again"
            )
            warnings += try facts.warnings(orRefusal: .packageRepository, lack)
        }
        return warnings
    }

    private func lack(ofMinor minor: Int, on host: HostName, _ facts: any FactReader) async throws -> String? {
        if hasPlainBinaries {
            let source = BinarySource(for: host, facts)
            do { return try await source.lack(of: ["kubeadm"], source.newest(ofMinor: minor))?.text } catch let problem
                as OperatorMessage
            {
                return problem.event
            }
        }
        let repository = try await UnboundFacts(facts).read(KubernetesRepository(), on: host)
        guard !repository.offered.contains(where: { $0.minor == minor }) else { return nil }
        let offer = await facts.offer(ofMinor: minor, on: host)
        return offer.lack(of: "1.\(minor)", at: repository.place(ofMinor: minor)) { $0.minor == minor }
    }

    var changes: [PlannedChange] {
        minors.map { minor in
            PlannedChange(
                "catch up: install the newest kubeadm of 1.\(minor), and let it migrate this node's files",
                commands: ["kubeadm upgrade node"]
            )
        }
    }
}

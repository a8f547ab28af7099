import ClusterModel
import RunEngine

/// The minor versions whose `kubeadm upgrade node` a worker has missed, because it was left out of those upgrades.
///
/// Each kubeadm migrates a node's files only from the previous minor version, so none may be skipped.
struct SkippedMinors {
    let minors: [Int]

    init(_ packages: KubernetesPackages.Value, _ state: KubeadmState.Value, toward wanted: KubernetesVersion) {
        guard let kubeadm = packages.version(of: "kubeadm") else {
            minors = []
            return
        }
        let isAheadOfKubelet = packages.version(of: "kubelet").map { $0.minor < kubeadm.minor } ?? false
        let hasNotRun = isAheadOfKubelet && (!state.hasWrittenKubelet || !state.begun.isEmpty)
        minors = Array(stride(from: hasNotRun ? kubeadm.minor : kubeadm.minor + 1, to: wanted.minor, by: 1))
    }

    /// Refuses if the host's mirror is known to lack one of these minor versions.
    func requireRepositories(on host: HostName, _ facts: any FactReader) async throws {
        for minor in minors {
            let address = try await UnboundFacts(facts).read(KubernetesRepository(), on: host).address(ofMinor: minor)
            guard await facts.offer(at: address, on: host) == .noRepository else { continue }
            throw OperatorMessage.refusal(
                "it has missed kubeadm 1.\(minor), and there is no repository at \(address)",
                next: "add that minor version to your mirror, or remove the node and join it again"
            )
        }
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

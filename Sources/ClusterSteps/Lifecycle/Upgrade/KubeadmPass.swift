import ClusterModel
import RunEngine

/// Whether a stage runs kubeadm in a pass of its own, or in the one that upgrades the kubelets.
///
/// Before the last hop it has its own, since kubelets may wait. In the last hop, a worker does both in one turn, so that the first
/// one shows whether a kubelet starts with what kubeadm wrote. Masters do so only where each kubelet talks to its own API server:
/// through the VIP it talks to any of them, and must not be newer than that one.
enum KubeadmPass: String, ParameterValue, CaseIterable {
    case any, own, shared

    /// Why this stage leaves kubeadm to the other; nil if it is this stage's work.
    func reasonToSkip(
        on host: Host,
        _ version: KubernetesVersion,
        isLastHop: Bool,
        _ facts: any FactReader
    ) async -> String? {
        guard self != .any else { return nil }
        var isShared = isLastHop
        if isShared, host.has(.master) { isShared = await Self.kubeletsStayLocal(at: version, facts) }
        if self == .own, isShared { return "it is upgraded together with its kubelet" }
        if self == .shared, !isShared { return "kubeadm has a pass of its own" }
        return nil
    }

    static func facts(in cluster: Cluster) -> [FactRequest] {
        cluster.hosts(in: .master).map { FactRequest(KubeletServer(cluster.paths), on: $0.name) }
    }

    /// A single master keeps two passes, so that its pods are not away while kubeadm works.
    private static func kubeletsStayLocal(at version: KubernetesVersion, _ facts: any FactReader) async -> Bool {
        let masters = facts.cluster.hosts(in: .master)
        for master in masters where await !facts.isKubeletLocal(on: master) { return false }
        guard masters.count > 1, let api = try? await KubernetesAPI.chosen(facts),
            case .seen(let configuration) = await facts.look(at: ConfigMapText.kubeadm(api), on: api.master.name)
        else { return false }
        // With this gate off, kubeadm points the kubelet at the VIP again. It is on by default from 1.33.
        let gate = BlockYAML(configuration)["featureGates", "ControlPlaneKubeletLocalMode"]
        return gate.map { $0 == "true" } ?? (version.minor >= 33)
    }
}

extension FactReader {
    /// Whether a master's kubelet is seen to talk to that master's own API server, and not to a proxy on it.
    func isKubeletLocal(on master: Host) async -> Bool {
        guard case .seen(let server) = await look(at: KubeletServer(cluster.paths), on: master.name) else {
            return false
        }
        return server == "https://" + master.clusterAddress.withPort(cluster.apiPort)
    }
}

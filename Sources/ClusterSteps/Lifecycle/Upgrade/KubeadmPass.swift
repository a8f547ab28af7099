import ClusterModel
import RunEngine

/// Whether a stage runs kubeadm in a separate pass, or in the pass that upgrades the kubelets.
///
/// Before the last minor version, kubeadm has a separate pass, because the kubelets may wait. For the last minor version, a worker
/// does both in one turn, so that the first worker shows whether a kubelet starts with what kubeadm wrote. Masters do both in one
/// turn only if each kubelet connects to its own API server. Through the VIP, a kubelet may reach any API server, and must not be
/// newer than that server.
enum KubeadmPass: String, ParameterValue, CaseIterable {
    case any, own, shared

    /// Why this stage leaves kubeadm to the other stage; nil if this stage runs it.
    func reasonToSkip(
        on host: Host,
        _ version: KubernetesVersion,
        isLastMinor: Bool,
        _ facts: any FactReader
    ) async -> String? {
        guard self != .any else { return nil }
        var isShared = isLastMinor
        if isShared, host.has(.master) { isShared = await Self.kubeletsStayLocal(at: version, facts) }
        if self == .own, isShared { return "it is upgraded together with its kubelet" }
        if self == .shared, !isShared { return "kubeadm runs in a separate pass" }
        return nil
    }

    static func facts(in cluster: Cluster) -> [FactRequest] {
        cluster.hosts(in: .master).map { FactRequest(KubeletServer(cluster.paths), on: $0.name) }
    }

    /// A single master keeps two passes, so that its pods are not evicted while kubeadm works.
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
    /// Whether a master's kubelet is known to connect to that master's own API server, and not to a proxy on the master.
    func isKubeletLocal(on master: Host) async -> Bool {
        guard case .seen(let server) = await look(at: KubeletServer(cluster.paths), on: master.name) else {
            return false
        }
        return server == "https://" + master.clusterAddress.withPort(cluster.apiPort)
    }
}

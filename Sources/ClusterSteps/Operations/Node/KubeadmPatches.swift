import ClusterModel
import RunEngine

extension ClusterPaths {
    /// The lines of an InitConfiguration or a JoinConfiguration that name the patches.
    var patchesForKubeadm: [String] { patches.map { ["patches: { directory: \(BlockYAML.quoted($0)) }"] } ?? [] }
}

/// Where a host that is to become a node gets the folder of kubeadm's patches from.
struct KubeadmPatches {
    let folder: String
    /// Nil where the host has its own.
    let source: Host?
    /// By path.
    let texts: [String: String]

    /// At most this many nodes are compared.
    private static let mostPeers = 3

    /// Nil if the inventory names no folder; refuses if it is unclear which patches the host needs.
    init?(for target: StepTarget, _ facts: any FactReader) async throws {
        guard let folder = facts.cluster.paths.patches else { return nil }
        self.folder = folder
        let host = try target.requiredHost
        let files = FileTexts([folder], isReliedOn: false)
        let own = try await facts.read(files, on: host.name)
        guard own.isEmpty else {
            source = nil
            texts = own
            return
        }
        var peers: [(host: Host, texts: [String: String])] = []
        // The first worker has only masters to go by.
        for role in [host.role, .master] where peers.isEmpty {
            for peer in target.present(facts.cluster.hosts(in: role)) where peer != host && peers.count < Self.mostPeers
            {
                // A peer that does not answer may be the dead master that this host replaces.
                guard case .seen(let texts) = await facts.look(at: files, on: peer.name) else { continue }
                if !texts.isEmpty { peers.append((peer, texts)) }
            }
        }
        let next = "put the patches for \(host.name) into \(folder) on that host"
        guard let first = peers.first else {
            throw OperatorMessage.refusal(
                "no node that answers has patches in \(folder), which paths.patches names",
                next: next
            )
        }
        let namesItsHost = first.texts.values.contains { $0.contains(first.host.clusterAddress) }
        guard !namesItsHost, peers.allSatisfy({ $0.texts == first.texts }) else {
            throw OperatorMessage.refusal("the host has no patches, and other nodes' patches are per node", next: next)
        }
        source = first.host
        texts = first.texts
    }

    var change: PlannedChange? { source.map { PlannedChange("copy kubeadm's patches in \(folder) from \($0.name)") } }
}

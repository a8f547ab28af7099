import ClusterModel
import RunEngine

/// `ca.reaches-nodes`: every node is in the inventory, and so will be given the new CA.
///
/// A kubelet outside the inventory would reject the API servers once they have their new client certificates.
struct AuthorityReachGate: Gate {
    static let kind = "ca.reaches-nodes"
    static let summary = "Every node of the cluster is in the inventory"

    @Parameter("true: list the nodes that are not in the inventory, and continue") var force = false

    func facts(in cluster: Cluster) -> [FactRequest] { KubernetesAPI.facts(in: cluster) }

    func evaluate(_ facts: any FactReader) async throws -> GateVerdict {
        let unknown = try await Self.nodesOutsideInventory(facts)
        guard !unknown.isEmpty else { return .open(detail: "all nodes are in the inventory", remarks: []) }
        let harm =
            "kubectl logs, exec and port-forward will fail on nodes that are not in the inventory: \(unknown.listed)"
        guard force else {
            return .refused(.refusal(harm, next: "add them; or use --force, and replace them after this run"))
        }
        return .open(detail: "forced", remarks: [harm])
    }

    static func nodesOutsideInventory(_ facts: any FactReader) async throws -> [String] {
        let api = try await KubernetesAPI.chosen(facts)
        let known = facts.cluster.nodes
        return try await facts.read(ClusterNodes(api), on: api.master.name).nodes
            .filter { node in
                !known.contains { $0.isCalled(node.name) || node.addresses.contains(where: $0.hasAddress) }
            }
            .map(\.name)
    }
}

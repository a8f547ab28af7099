import ClusterModel
import RunEngine

/// `loadBalancer.vip-held`: exactly one host has the VIP.
struct VIPHeldGate: Gate {
    static let kind = "loadBalancer.vip-held"
    static let summary = "Exactly one load balancer holds the VIP"

    func facts(in cluster: Cluster) -> [FactRequest] {
        cluster.hosts(in: .loadBalancer).map { FactRequest(HostAddresses(cluster.paths), on: $0.name) }
    }

    func evaluate(_ facts: any FactReader) async throws -> GateVerdict {
        guard let vip = facts.cluster.vip else { return .open(detail: "the inventory has no VIP", remarks: []) }
        let found = await VIPHolders(facts)
        if found.holders.isEmpty, found.unseen.isEmpty, await facts.isVIPAnswering {
            return .open(detail: "the VIP \(vip) answers from another device", remarks: [])
        }
        let detail = "the VIP \(vip) is on \(found.text)"
        return found.holders.count == 1
            ? .open(detail: detail, remarks: [])
            : .closed(OperatorMessage(.refused, detail, next: "rollbook plan preflight --only vip"))
    }
}

import ClusterModel
import RunEngine

/// `ca.settled`: no rotation is under way; kubeadm would write files that trust only one of the two CAs.
struct AuthoritySettledGate: Gate {
    static let kind = "ca.settled"
    static let summary = "No CA rotation is under way"

    func facts(in cluster: Cluster) -> [FactRequest] {
        cluster.hosts(in: .master).map { FactRequest(RotationState(cluster.paths), on: $0.name) }
    }

    func evaluate(_ facts: any FactReader) async throws -> GateVerdict {
        let masters = await SharedReading(facts, of: facts.cluster.hosts(in: .master)) { _ in
            RotationState(facts.cluster.paths)
        }
        guard !masters.known.isEmpty else {
            let event = "whether a CA rotation is under way cannot be determined: no master could be read"
            return .closed(.refusal(event, next: "rollbook plan preflight --only sudo --on masters"))
        }
        guard masters.known.contains(where: { $0.value != nil }) else {
            return .open(detail: "no CA rotation is under way", remarks: [])
        }
        return .refused(.refusal("a CA rotation is under way", next: "rollbook plan ca-rotate-finish"))
    }
}

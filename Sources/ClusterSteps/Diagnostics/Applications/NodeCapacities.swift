import ClusterModel
import RunEngine

/// The labels and the allocatable resources of all nodes, by their names.
struct NodeCapacities: ChangingFact {
    static let name = "kubernetes.node-capacities"
    let command: RemoteCommand

    init(_ api: KubernetesAPI) { command = api.reading(Script.nodeCapacities) }

    struct Capacity: Codable, Sendable, Hashable {
        let labels: [String: String]
        var free: NodeResources
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> [String: Capacity] {
        try KubernetesRows(answer).about("capacity", columns: 5).reduce(into: [:]) { nodes, row in
            // An affinity may also ask for the name, as a field.
            let labels = LabelSelector.pairs(row[4] + "metadata.name=\(row[0])")
            nodes[row[0]] = Capacity(labels: labels, free: NodeResources(cpu: row[1], memory: row[2], pods: row[3]))
        }
    }
}

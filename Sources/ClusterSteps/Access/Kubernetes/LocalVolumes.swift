import ClusterModel
import RunEngine

/// The PersistentVolumes that are in use and can be reached from some nodes only.
struct LocalVolumes: ChangingFact {
    static let name = "kubernetes.local-volumes"
    private let api: KubernetesAPI

    init(_ api: KubernetesAPI) { self.api = api }

    struct Volume: Codable, Sendable, Hashable {
        let name: String
        /// `NAMESPACE/NAME`.
        let claim: String
        /// The first two nodes that its affinity allows.
        let nodes: [String]
    }

    var command: RemoteCommand { api.reading(Script.localVolumes) }

    func parse(_ answer: ProbeBatch.Answer) throws -> [Volume] {
        let rows = try KubernetesRows(answer)
        let nodes = try rows.about("node", columns: 2).map { row in
            // An affinity may also ask for the name, as a field.
            (name: row[0], labels: LabelSelector.pairs(row[1] + "metadata.name=\(row[0])"))
        }
        return try rows.about("volume", columns: 3).map { row in
            let alternatives = row.dropFirst(2).map { LabelSelector(labels: "", expressions: $0) }
            let allowed = nodes.lazy.filter { node in alternatives.contains { $0.matches(node.labels) } }
            return Volume(name: row[0], claim: row[1], nodes: allowed.prefix(2).map(\.name))
        }
    }
}

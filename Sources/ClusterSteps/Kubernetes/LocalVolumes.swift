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
        /// For each alternative of its node affinity, the values that a node must have exactly.
        let terms: [[String]]

        /// Whether only the node with one of these names can have it.
        ///
        /// The label does not count: local-path, TopoLVM and OpenEBS each have their own, and all put the node's name into it.
        func isOnly(on names: Set<String>) -> Bool { terms.allSatisfy { !names.isDisjoint(with: $0) } }
    }

    var command: RemoteCommand { api.listing(Script.localVolumes) }

    func parse(_ answer: ProbeBatch.Answer) throws -> [Volume] {
        try KubernetesRows(answer).about("volume", columns: 3).map { row in
            Volume(name: row[0], claim: row[1], terms: row.dropFirst(2).map(\.words))
        }
    }
}

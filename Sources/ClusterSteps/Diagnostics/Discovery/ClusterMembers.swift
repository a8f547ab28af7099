import ClusterModel
import RunEngine

/// The nodes of a cluster with what they run of the control plane, and the value that tells this cluster from all others.
struct ClusterMembers: ChangingFact {
    static let name = "kubernetes.members"

    let command: RemoteCommand

    init(_ api: KubernetesAPI) { command = api.reading(Script.clusterMembers) }

    struct Node: Codable, Sendable, Hashable {
        let name: String
        /// It has the label of the control plane, or the pod of an API server.
        let isMaster: Bool
        let hasEtcdPod: Bool
        let isLinux: Bool
        let internalAddresses: [String]
        let externalAddresses: [String]
        /// The address that its API server advertises; nil if it has none, or kubeadm did not record it.
        let advertised: String?
    }

    struct Value: Codable, Sendable, Hashable {
        let nodes: [Node]
        /// The UID of the namespace `kube-system`, which survives restores.
        let uid: String
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let rows = try KubernetesRows(answer)
        let pods = Dictionary(try rows.about("pod", columns: 3).map { ([$0[0], $0[1]], $0[2]) }) { first, _ in first }
        guard let uid = try rows.about("uid", columns: 1).first?[0] else { throw IncompleteAnswer(section: "uid") }
        let nodes = try rows.about("node", columns: 4).map { row in
            func addresses(_ type: String) -> [String] {
                row[3].words.filter { $0.hasPrefix(type + "=") }.map { String($0.dropFirst(type.count + 1)) }
            }
            let server = pods[["kube-apiserver", row[0]]]
            return Node(
                name: row[0],
                isMaster: row[1] == "master" || server != nil,
                hasEtcdPod: pods[["etcd", row[0]]] != nil,
                isLinux: row[2] != "windows",
                internalAddresses: addresses("InternalIP"),
                externalAddresses: addresses("ExternalIP"),
                advertised: server.flatMap { IPAddress($0.hostOfURL)?.description }
            )
        }
        return Value(nodes: nodes, uid: uid)
    }
}

import ClusterModel
import RunEngine

/// The addresses that the pods of a node really have.
struct PodNetworks: ChangingFact {
    static let name = "node.pod-networks"

    var command: RemoteCommand { RemoteCommand(Script.podNetworks) }

    struct Pod: Codable, Sendable, Hashable {
        let uid: String
        /// For how long it has had this network.
        let seconds: Int64
        /// Empty for a pod whose network the host's kernel does not see, as with gVisor.
        let addresses: [String]
    }

    struct Value: Codable, Sendable, Hashable {
        /// The IPAM plugin, if it is one that keeps its leases in the cluster; `host-local` keeps them on the node.
        let ipamInCluster: String?
        let pods: [Pod]
        /// For how long its API server has been running; nil without one.
        var apiServerSeconds: Int64?
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        let pods = try output.rows("pods").filter { $0.count >= 2 }.map { row in
            let addresses = row.dropFirst(2).compactMap { IPAddress($0)?.description }
            return Pod(uid: row[0], seconds: Int64(row[1]) ?? 0, addresses: addresses)
        }
        return Value(
            ipamInCluster: try output.lines("ipam").first,
            pods: pods,
            apiServerSeconds: try output.rows("api-server").compactMap { $0.first.flatMap { Int64($0) } }.min()
        )
    }
}

/// The addresses that the API has for the pods with a network of their own.
struct RecordedPodAddresses: ChangingFact {
    static let name = "kubernetes.pod-addresses"
    let command: RemoteCommand

    init(_ api: KubernetesAPI) { command = api.reading(Script.recordedPodAddresses, with: []) }

    struct Pod: Codable, Sendable, Hashable {
        /// `NAMESPACE/NAME`.
        let name: String
        /// Empty if it has none yet.
        let address: String
        let created: UTCMoment?
    }

    /// Returns the pods by their uid.
    func parse(_ answer: ProbeBatch.Answer) throws -> [String: Pod] {
        let pods = try KubernetesRows(answer).about("pod", columns: 5).map { row in
            (row[0], Pod(name: "\(row[1])/\(row[2])", address: row[3], created: ClusterNodes.moment(row[4])))
        }
        return Dictionary(pods) { $1 }
    }
}

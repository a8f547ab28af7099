import ClusterModel
import RunEngine

/// Admission webhooks that reject requests when they are unreachable, and the number of ready endpoints of each.
struct ClusterWebhooks: Fact {
    static let name = "kubernetes.webhooks"
    private let api: KubernetesAPI

    init(_ api: KubernetesAPI) { self.api = api }

    struct Webhook: Codable, Sendable, Hashable {
        let configuration: String
        let name: String
        /// Namespace and name of the service that answers it.
        let service: String
        let endpoints: Int
        /// True if every eviction passes through this webhook; nil if it checks none, or only those of some namespaces or pods.
        var judgesEvictions: Bool?
    }

    struct Value: Codable, Sendable, Hashable {
        /// Those with `failurePolicy: Fail` that a service of the cluster answers.
        let failing: [Webhook]
    }

    var command: RemoteCommand { api.reading(Script.clusterWebhooks) }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let rows = try KubernetesRows(answer)
        var endpoints: [String: Int] = [:]
        for row in try rows.about("endpoints", columns: 3) {
            endpoints["\(row[0])/\(row[1])", default: 0] += row[2].count
        }
        return Value(
            failing: try rows.about("webhook", columns: 4).map { row in
                let service = "\(row[2])/\(row[3])"
                return Webhook(
                    configuration: row[0],
                    name: row[1],
                    service: service,
                    endpoints: endpoints[service] ?? 0,
                    // Output recorded by earlier releases lacks this column.
                    judgesEvictions: row.dropFirst(4).first == "evictions" ? true : nil
                )
            }
        )
    }

    /// This fact only causes warnings.
    func bound(_ value: Value) throws -> JSONValue? { nil }
}

package import ClusterModel
package import RunEngine

/// Whether an API server answers through the VIP, which tests any kind of load balancer, whichever host holds the VIP.
package struct VIPReadiness: Fact {
    package static let name = "apiserver.vip"
    private let api: KubernetesAPI
    private let through: String

    /// `front` is `HOST:PORT`, if it is not the cluster's.
    package init(from master: Host, in cluster: Cluster, at front: String? = nil) {
        api = KubernetesAPI(on: master, in: cluster)
        through = front.map { "https://\($0)" } ?? cluster.vipURL ?? ""
    }

    package struct Value: Codable, Sendable, Hashable {
        /// Nil if an API server answers.
        package let problem: String?

        package init(problem: String?) { self.problem = problem }
    }

    package var command: RemoteCommand {
        api.reading(Script.vipReadiness, with: [through], limit: .seconds(3))
    }

    package func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let readyz = try APIAnswer("vip", in: KubernetesRows(answer))
        if let why = readyz.obstacleToLooking(at: "/readyz") { throw why }
        return Value(problem: readyz.problemOfVIP)
    }

    /// No change depends on this fact.
    package func bound(_ value: Value) throws -> JSONValue? { nil }
}

extension APIAnswer {
    /// Why `/readyz` through the VIP fails; nil if an API server answers.
    ///
    /// A certificate that lacks the VIP's address still counts as an answer, because clients then connect by name.
    var problemOfVIP: String? {
        text.contains("x509: certificate is valid for") ? nil : problem(of: "/readyz")
    }
}

extension Cluster {
    /// `HOST:PORT` at which clients reach the API: the VIP, or else the endpoint that the masters know; nil without both.
    var front: String? { vip?.withPort(loadBalancerPort) ?? endpoint }

    /// The URL of `front`.
    var vipURL: String? { front.map { "https://\($0)" } }
}

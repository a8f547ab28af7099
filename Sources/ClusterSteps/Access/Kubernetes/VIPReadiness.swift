package import ClusterModel
package import RunEngine

/// Whether an API server answers through the VIP: the proof that load balancers serve, whatever they are and whoever holds it.
package struct VIPReadiness: Fact {
    package static let name = "apiserver.vip"
    private let api: KubernetesAPI
    private let through: String

    package init(from master: Host, in cluster: Cluster) {
        api = KubernetesAPI(on: master, in: cluster)
        through = cluster.vipURL ?? ""
    }

    package struct Value: Codable, Sendable, Hashable {
        /// Nil when it does.
        package let problem: String?

        package init(problem: String?) { self.problem = problem }
    }

    package var command: RemoteCommand {
        api.command(Script.vipReadiness, with: [through], limit: .seconds(3))
    }

    package func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let readyz = try APIAnswer("vip", in: KubernetesRows(answer))
        if let why = readyz.obstacleToLooking(at: "/readyz") { throw why }
        return Value(problem: readyz.problemOfVIP)
    }

    /// Nothing is ever changed because of it.
    package func bound(_ value: Value) throws -> JSONValue? { nil }
}

extension APIAnswer {
    /// What `/readyz` through the VIP lacks; nil when an API server answers.
    ///
    /// It does when its certificate does not have this address: clients come by a name then.
    var problemOfVIP: String? {
        text.contains("x509: certificate is valid for") ? nil : problem(of: "/readyz")
    }
}

extension Cluster {
    /// Where clients come to the API through the VIP; nil without one.
    var vipURL: String? {
        vip.map { "https://\($0.contains(":") ? "[\($0)]" : $0):\(loadBalancerPort)" }
    }
}

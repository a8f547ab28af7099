import ClusterModel
import RunEngine

/// Whether an API server serves through the VIP, asked from a host that is no master.
///
/// A master that does not answer over SSH may be dead, or only out of sight. This tells the two apart for the cluster as a whole.
struct VIPFromAfar: ChangingFact {
    static let name = "apiserver.vip-from-afar"
    let url: String

    var command: RemoteCommand { RemoteCommand(Script.vipFromAfar, [url], as: .login) }

    func parse(_ answer: ProbeBatch.Answer) throws -> Bool {
        guard answer.exitCode == 0, let status = Int(answer.text) else {
            throw OperatorMessage.refusal("there is no curl on this host")
        }
        // 401 comes from an API server that takes no anonymous requests.
        return status == 200 || status == 401
    }

    /// Whether any load balancer, or one worker, is served.
    static func isServed(_ facts: any FactReader) async -> Bool {
        guard let url = facts.cluster.vipURL else { return false }
        for host in facts.cluster.hosts(in: .loadBalancer) + facts.cluster.hosts(in: .worker).prefix(1) {
            if case .seen(true) = await facts.look(at: Self(url: url), on: host.name) { return true }
        }
        return false
    }
}

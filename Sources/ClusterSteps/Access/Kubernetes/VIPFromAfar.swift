import ClusterModel
import RunEngine

/// Whether an API server answers through the VIP, checked from a host that is not a master.
///
/// A master that does not answer over SSH may be dead, or only unreachable from the admin machine. This fact shows if the API is up.
struct VIPFromAfar: ChangingFact {
    static let name = "apiserver.vip-from-afar"
    let url: String

    var command: RemoteCommand { RemoteCommand(Script.vipFromAfar, [url], as: .login) }

    /// curl's exit codes for a connection that is refused, silent, or closed by a proxy that has no server.
    private static let unanswered: Set<String> = ["curl 7", "curl 28", "curl 35", "curl 52"]

    func parse(_ answer: ProbeBatch.Answer) throws -> Bool {
        let lines = answer.text.lines.map { String($0) }
        guard answer.exitCode == 0, let ending = lines.last, let status = lines.dropLast().last.flatMap({ Int($0) })
        else { throw OperatorMessage.refusal("curl is missing, or gave no answer") }
        if Self.unanswered.contains(ending) || status >= 500 { return false }
        // A 401 is returned before any check runs, and `/readyz` without the etcd check returns 200 even if etcd is dead.
        guard status == 200, lines.contains("[+]etcd ok") else {
            throw OperatorMessage.refusal("the API server does not say whether it serves (\(status))")
        }
        return true
    }

    /// Whether the API answers any load balancer or the first worker; nil if none of them can check.
    static func isServed(_ facts: any FactReader) async -> Bool? {
        guard let url = facts.cluster.vipURL else { return nil }
        var isServed: Bool?
        for host in facts.cluster.hosts(in: .loadBalancer) + facts.cluster.hosts(in: .worker).prefix(1) {
            switch await facts.look(at: Self(url: url), on: host.name) {
            case .seen(true): return true
            case .seen(false): isServed = false
            case .couldNotLook: break
            }
        }
        return isServed
    }
}

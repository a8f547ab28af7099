import ClusterModel
import RunEngine

/// Whether a node reaches a Service, and gets an answer from the name server that its kubelet gives to pods.
struct ServiceProbe: ChangingFact {
    static let name = "node.services"

    let command: RemoteCommand

    /// `service` is the address and port of the Service `kubernetes`; nil to ask the name server only.
    ///
    /// Another `script` may include the fact's own, to ask from elsewhere on the node.
    init(_ service: EssentialServices.Address?, script: StaticString = Script.serviceProbe) {
        command = RemoteCommand(script, [service?.host ?? "", service.map { "\($0.port)" } ?? ""])
    }

    struct Value: Codable, Sendable, Hashable {
        /// Nil where that was not tried.
        var reachesService: Bool?
        /// Nil if no name server was queried.
        var nameServer: String?
        /// DNS's own code, 0 for success; nil without an answer.
        var answerCode: Int?

        var dnsProblem: String? {
            guard let nameServer, answerCode != 0 else { return nil }
            guard let answerCode else { return "cluster DNS at \(nameServer) does not answer this host" }
            let name = [2: "SERVFAIL", 3: "NXDOMAIN", 5: "REFUSED"][answerCode] ?? "code \(answerCode)"
            return "cluster DNS at \(nameServer) answers \(name) for the Service kubernetes"
        }
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let rows = try KubernetesRows(answer)
        let dns = try rows.about("dns", columns: 2).first
        return Value(
            reachesService: try rows.about("service", columns: 1).first.map { $0[0] == "yes" },
            nameServer: dns?[0],
            answerCode: dns.flatMap { Int($0[1]) }
        )
    }
}

import ClusterModel
import RunEngine

/// Whether a node reaches a Service, and gets an answer from the name server that its kubelet gives to pods.
struct ServiceProbe: ChangingFact {
    static let name = "node.services"

    let command: RemoteCommand

    /// `service` is the address and port of the Service `kubernetes`; nil to ask the name server only.
    ///
    /// Another `script` may include the fact's own, to ask from elsewhere on the node; its own values come first.
    init(
        _ service: EssentialServices.Address?,
        dnsPods: [EssentialServices.Address] = [],
        script: StaticString = Script.serviceProbe,
        after own: [String] = []
    ) {
        command = RemoteCommand(script, own + Self.arguments(service, dnsPods))
    }

    /// With the kubelet's `dns`, as `node.health` has it, the probe needs no root, and so leaves no line in sudo's log.
    init(_ service: EssentialServices.Address?, dnsPods: [EssentialServices.Address], dns: String) {
        command = RemoteCommand(Script.serviceProbeOf, [dns] + Self.arguments(service, dnsPods), as: .login)
    }

    private static func arguments(
        _ service: EssentialServices.Address?,
        _ dnsPods: [EssentialServices.Address]
    ) -> [String] {
        [service?.host ?? "", service.map { "\($0.port)" } ?? ""] + dnsPods.map { "\($0.host)/\($0.port)" }
    }

    static let serverFailure = 2

    static func name(ofCode code: Int) -> String {
        [serverFailure: "SERVFAIL", 3: "NXDOMAIN", 5: "REFUSED"][code] ?? "code \(code)"
    }

    struct PodAnswer: Codable, Sendable, Hashable {
        let address: String
        /// DNS's own code, 0 for success; nil without an answer.
        let code: Int?
    }

    struct Value: Codable, Sendable, Hashable {
        /// Nil where that was not tried.
        var reachesService: Bool?
        /// Nil if no name server was queried.
        var nameServer: String?
        /// DNS's own code, 0 for success; nil without an answer.
        var answerCode: Int?
        /// Nil if no DNS pod was queried at its own address.
        var podAnswers: [PodAnswer]?

        /// Whether everything that was asked has answered, even if with an error.
        var isAnswered: Bool {
            let hasDNS = nameServer == nil || answerCode != nil
            return reachesService != false && hasDNS && (podAnswers ?? []).allSatisfy { $0.code != nil }
        }

        var dnsProblem: String? {
            guard let nameServer, answerCode != 0 else { return nil }
            guard let answerCode else { return "cluster DNS at \(nameServer) does not answer this host" }
            let name = ServiceProbe.name(ofCode: answerCode)
            return "cluster DNS at \(nameServer) answers \(name) for the Service kubernetes"
        }
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let rows = try KubernetesRows(answer)
        let dns = try rows.about("dns", columns: 2).first
        let pods = try rows.about("dns-pod", columns: 2).map { PodAnswer(address: $0[0], code: Int($0[1])) }
        return Value(
            reachesService: try rows.about("service", columns: 1).first.map { $0[0] == "yes" },
            nameServer: dns?[0],
            answerCode: dns.flatMap { Int($0[1]) },
            podAnswers: pods.isEmpty ? nil : pods.sorted { $0.address < $1.address }
        )
    }
}

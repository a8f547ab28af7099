import ClusterModel
import RunEngine

/// Whether each certificate of a node can be read, fits its key and is signed by its authority.
struct PKIState: ChangingFact {
    static let name = "certificates.state"

    let command: RemoteCommand

    init(_ paths: ClusterPaths) { command = paths.command(Script.pkiState) }

    struct Certificate: Codable, Sendable, Hashable {
        enum Condition: String, Codable {
            case sound, unreadable, mismatched, foreign, distrusting
            /// An authority whose key is not on this host.
            case external
        }

        /// As kubeadm calls it; `ca`, `front-proxy-ca` and `etcd/ca` for authorities.
        let name: String
        let authority: String
        let condition: Condition
        let start: UTCMoment
        let end: UTCMoment
        let path: String

        var isDamaged: Bool { condition == .unreadable || condition == .mismatched }

        func problem(at now: UTCMoment) -> String? {
            switch condition {
            case .unreadable: "\(name) cannot be read"
            case .mismatched: "\(name) does not fit its key"
            case _ where end <= now: "\(name) expired on \(end.date)"
            case _ where start > now: "\(name) is not valid before \(start.date)"
            case .foreign: "\(name) is not signed by \(authority)"
            case .distrusting: "\(name) has another authority than ca.crt"
            case .sound, .external: nil
            }
        }
    }

    struct Value: Codable, Sendable, Hashable {
        let certificates: [Certificate]
        /// The CAs that another CA has signed.
        let intermediates: [String]
        /// The name in the kubelet's certificate, or else the host name.
        let node: String
        /// The names and addresses in the API server's certificate.
        let names: [String]
        /// The name or address that admin.conf connects to.
        let endpoint: String
        /// Components that an interrupted recovery has not restarted yet.
        let pending: [String]

        subscript(name: String) -> Certificate? { certificates.first { $0.name == name } }
        var authorities: [Certificate] { certificates.filter { $0.name == $0.authority } }
        var leaves: [Certificate] { certificates.filter { $0.name != $0.authority && $0.name != "kubelet" } }

        /// Refuses where the key of one of these authorities is kept elsewhere.
        func requireKeys(of names: [String]) throws {
            guard let name = names.first(where: { self[$0]?.condition == .external }) else { return }
            throw OperatorMessage.refusal(
                "\(name).key is not on this master (external CA)",
                next: "rollbook run certificates-request --set folder=requests"
            )
        }
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(succeeded: answer)
        return Value(
            certificates: try output.rows("certificates").map { row in
                guard row.count == 6, let condition = Certificate.Condition(rawValue: row[2]),
                    let start = UInt32(row[3]),
                    let end = Int64(row[4]), (0..<1 << 40).contains(end)
                else { throw IncompleteAnswer(section: "certificates") }
                return Certificate(
                    name: row[0],
                    authority: row[1],
                    condition: condition,
                    start: UTCMoment(seconds: Int64(start)),
                    end: UTCMoment(seconds: end),
                    path: row[5]
                )
            },
            intermediates: try output.lines("intermediate"),
            node: try output.line("node"),
            names: try output.lines("names"),
            endpoint: try output.line("endpoint"),
            pending: try output.lines("pending")
        )
    }
}

extension ClusterPaths {
    /// A script whose first two arguments are the folders of certificates and of Kubernetes.
    func command(_ script: StaticString, _ arguments: [String] = []) -> RemoteCommand {
        RemoteCommand(script, [pki, kubernetes] + arguments)
    }
}

extension FactReader {
    /// The controller's time; a host's own clock may be the problem.
    var now: UTCMoment { get throws { try view((any TimeSource).self).now } }

    func certificates(on host: HostName) async throws -> PKIState.Value {
        try await read(PKIState(cluster.paths), on: host)
    }
}

extension StepTarget {
    var certificateFacts: [FactRequest] { [FactRequest(PKIState(cluster.paths), on: name)] }
}

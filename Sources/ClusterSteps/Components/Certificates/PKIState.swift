import ClusterModel
import RunEngine

/// Whether each certificate of a node can be read, matches its key and is signed by its CA.
struct PKIState: ChangingFact {
    static let name = "certificates.state"

    let command: RemoteCommand

    init(_ paths: ClusterPaths) { command = paths.command(Script.pkiState) }

    struct Certificate: Codable, Sendable, Hashable {
        enum Condition: String, Codable {
            case sound, unreadable, mismatched, foreign, distrusting
            /// A kubeconfig that lacks a part, although its certificate and key are there.
            case incomplete
            /// The kubelet's certificate, which was changed without the required restart.
            case unloaded
            /// A kubeconfig with other entries or credentials than kubeadm gives it.
            case handMade = "hand-made"
            /// A CA whose key is not on this host.
            case external
        }

        /// As kubeadm calls it; `ca`, `front-proxy-ca` and `etcd/ca` for CAs.
        let name: String
        let authority: String
        let condition: Condition
        let start: UTCMoment
        let end: UTCMoment
        let path: String

        var isDamaged: Bool { [.unreadable, .mismatched, .incomplete].contains(condition) }

        /// Whether the certificate must be replaced.
        func isUnusable(at now: UTCMoment) -> Bool {
            guard condition != .handMade else { return false }
            return [.unreadable, .mismatched, .foreign].contains(condition) || end <= now || start > now
        }

        func problem(at now: UTCMoment) -> String? {
            switch condition {
            case .handMade: nil
            case .unreadable: "\(name) cannot be read"
            case .mismatched: "\(name) does not match its key"
            case _ where end <= now: "\(name) expired on \(end.date)"
            case _ where start > now: "\(name) is not valid before \(start.date)"
            case .foreign: "\(name) is not signed by \(authority)"
            case .incomplete: "\(path) is incomplete"
            case .unloaded: "the kubelet was not restarted"
            case .distrusting: "\(name) trusts a different CA from ca.crt"
            case .sound, .external: nil
            }
        }
    }

    struct Value: Codable, Sendable, Hashable {
        let certificates: [Certificate]
        /// The CAs that another CA has signed.
        let intermediates: [String]
        /// The name in the kubelet's certificate, or else the name that the kubelet is started with.
        let node: String
        /// The names and addresses in the API server's certificate.
        let names: [String]
        /// The name or address that admin.conf connects to.
        let endpoint: String
        /// Components that an interrupted recovery has not restarted yet; `others` stands for all other static pods.
        let pending: [String]

        subscript(name: String) -> Certificate? { certificates.first { $0.name == name } }
        var authorities: [Certificate] { certificates.filter { $0.name == $0.authority } }
        var leaves: [Certificate] { certificates.filter { $0.name != $0.authority && $0.name != "kubelet" } }

        /// The wanted names and addresses that the API server's certificate lacks.
        func lacking(_ wanted: [String]) -> [String] {
            Set(wanted).sorted().filter { name in
                !name.isEmpty && !names.contains { $0.lowercased() == name.lowercased() || IPAddress.areSame($0, name) }
            }
        }

        /// Whether the key of this CA is kept elsewhere.
        func isExternal(_ authority: String) -> Bool { self[authority]?.condition == .external }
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
    /// The admin machine's time; a host's own clock may be the problem.
    var now: UTCMoment { get throws { try view((any TimeSource).self).now } }

    func certificates(on host: HostName) async throws -> PKIState.Value {
        try await read(PKIState(cluster.paths), on: host)
    }
}

extension StepTarget {
    var certificateFacts: [FactRequest] { [FactRequest(PKIState(cluster.paths), on: name)] }
}

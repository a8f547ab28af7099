import ClusterModel
import RunEngine

/// How a node's kubelet answers a client without credentials, and which CNI plugins the node has.
struct NodeExposure: ChangingFact {
    static let name = "node.exposure"

    let command: RemoteCommand

    init(of node: Host) {
        let address = node.clusterAddress
        command = RemoteCommand(Script.nodeExposure, [address.contains(":") ? "[\(address)]" : address])
    }

    struct Value: Codable, Sendable, Hashable {
        /// The HTTP status of the kubelet's API; nil if it did not answer, or if curl is not installed.
        let anonymousStatus: Int?
        /// The port that answers without TLS; nil for none.
        let readOnlyPort: Int?
        let plugins: [String]
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        let readOnly = try output.line("read-only").words
        return Value(
            anonymousStatus: Int(try output.line("anonymous")).flatMap { $0 > 0 ? $0 : nil },
            readOnlyPort: readOnly.last == "200" ? Int(readOnly[0]) : nil,
            plugins: try output.lines("plugins")
        )
    }
}

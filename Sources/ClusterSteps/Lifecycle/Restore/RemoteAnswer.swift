import ClusterModel
import RunEngine

/// Whether a host gets an answer from an address that should be dead.
struct RemoteAnswer: ChangingFact {
    static let name = "host.answers"
    let command: RemoteCommand

    /// Tries a ping and the ports of the API server, etcd and SSH, because a host that is still on can start its services again.
    init(from address: String, in cluster: Cluster) {
        command = RemoteCommand(Script.lostHosts, [address, String(cluster.apiPort), "2379", "2380", "22"])
    }

    /// Checks for an API server behind `ADDRESS:PORT`.
    init(behind endpoint: String) { command = RemoteCommand(Script.endpointAnswers, [endpoint]) }

    enum Value: String, Codable, Sendable, Hashable {
        case answers, silent
        /// The host has no tool for the check.
        case unable
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        guard answer.exitCode == 0 else { throw IncompleteAnswer(section: "answers") }
        let printed = answer.text.words
        return printed.contains("answers") ? .answers : printed.contains("unable") ? .unable : .silent
    }

    /// The first of these hosts that gets an answer, and whether any of them could run the check.
    func asked(by hosts: [Host], _ facts: any FactReader) async -> (hearing: Host?, wasAsked: Bool) {
        var wasAsked = false
        for host in hosts {
            guard case .seen(let found) = await facts.look(at: self, on: host.name), found != .unable else { continue }
            if found == .answers { return (host, true) }
            wasAsked = true
        }
        return (nil, wasAsked)
    }
}

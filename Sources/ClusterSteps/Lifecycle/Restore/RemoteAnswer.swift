import ClusterModel
import RunEngine

/// Whether a host gets an answer from an address that should be dead.
struct RemoteAnswer: ChangingFact {
    static let name = "host.answers"
    let command: RemoteCommand

    /// To a ping, or on the port of the API server, of etcd or of SSH: a host that is only stopped can start them again.
    init(from address: String, in cluster: Cluster) {
        command = RemoteCommand(Script.lostHosts, [address, String(cluster.apiPort), "2379", "2380", "22"])
    }

    /// From an API server behind `ADDRESS:PORT`.
    init(behind endpoint: String) { command = RemoteCommand(Script.endpointAnswers, [endpoint]) }

    enum Value: String, Codable, Sendable, Hashable {
        case answers, silent
        /// The host has nothing to ask with.
        case unable
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        guard answer.exitCode == 0 else { throw IncompleteAnswer(section: "answers") }
        let said = answer.text.words
        return said.contains("answers") ? .answers : said.contains("unable") ? .unable : .silent
    }

    /// Who of these hosts gets an answer, and whether any of them could ask.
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

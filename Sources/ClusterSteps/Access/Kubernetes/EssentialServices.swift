import ClusterModel
import RunEngine

/// The Services that the cluster itself needs, and the nodes that answer for them.
struct EssentialServices: ChangingFact {
    static let name = "kubernetes.services"

    let command: RemoteCommand

    init(_ api: KubernetesAPI) { command = api.reading(Script.essentialServices, limit: .seconds(10)) }

    struct Address: Codable, Sendable, Hashable {
        let host: String
        let port: Int
    }

    struct Service: Codable, Sendable, Hashable {
        /// What it serves: a webhook's configuration, or an API's group and version.
        let user: String
        let namespace: String
        let name: String
        /// The nodes of its ready endpoints, each once; an empty name for an endpoint outside of the cluster.
        let ready: [String]
        let unready: [String]
    }

    struct DNSPod: Codable, Sendable, Hashable {
        let name: String
        let node: String
        let address: Address
    }

    struct Value: Codable, Sendable, Hashable {
        /// Of the Service `kubernetes`.
        var api: Address?
        /// Nil where no Service has the label of cluster DNS.
        var dns: Service?
        /// The ready ones, by name.
        var dnsPods: [DNSPod] = []
        /// Of admission webhooks that fail closed.
        var webhooks: [Service] = []
        var aggregated: [Service] = []

        /// The DNS pods that one node queries; with more than three, the nodes share them, so that a node's work does not grow.
        func dnsPods(forTurn turn: Int) -> [Address] {
            let count = min(3, dnsPods.count)
            return (0..<count).map { dnsPods[(turn * count + $0) % dnsPods.count].address }
        }
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let rows = try KubernetesRows(answer)
        let services = try rows.about("service", columns: 5)
        let slices = try rows.about("endpoints", columns: 3)
        func used(by user: String, _ namespace: String, _ name: String) -> Service? {
            if services.contains(where: { $0.starts(with: [namespace, name, "ExternalName"]) }) { return nil }
            return Self.service(user, namespace, name, slices.filter { $0.starts(with: [namespace, name]) })
        }
        let own = services.first { $0.starts(with: ["default", "kubernetes"]) && IPAddress($0[3]) != nil }
        let dns = try rows.about("dns", columns: 3)
        return Value(
            api: own.flatMap { row in Int(row[4]).map { Address(host: row[3], port: $0) } },
            dns: dns.first.map { Self.service("cluster DNS", $0[0], $0[1], dns) },
            dnsPods: Self.pods(try rows.about("dns-pod", columns: 4), isIPv6: own?[3].contains(":") == true),
            webhooks: try rows.about("webhook", columns: 4).compactMap { used(by: $0[0], $0[2], $0[3]) }.uniqued,
            aggregated: try rows.about("api", columns: 4).compactMap { used(by: "\($0[0])/\($0[1])", $0[2], $0[3]) }
        )
    }

    /// With dual stack, a pod has two addresses; hosts are only known to have a route for the cluster's first family.
    private static func pods(_ rows: [[String]], isIPv6: Bool) -> [DNSPod] {
        let pods = rows.compactMap { row -> DNSPod? in
            guard !row[0].isEmpty, let host = row[2].words.first, IPAddress(host) != nil else { return nil }
            guard host.contains(":") == isIPv6, let port = Int(row[3]) else { return nil }
            return DNSPod(name: row[0], node: row[1], address: Address(host: host, port: port))
        }
        return pods.uniqued.sorted { $0.name < $1.name }
    }

    private static func service(_ user: String, _ namespace: String, _ name: String, _ slices: [[String]]) -> Service {
        func nodes(_ sign: Character) -> [String] {
            Set(slices.flatMap { $0[2].words }.filter { $0.first == sign }.map { String($0.dropFirst()) }).sorted()
        }
        return Service(user: user, namespace: namespace, name: name, ready: nodes("+"), unready: nodes("-"))
    }
}

import ClusterModel
import RunEngine

/// The deprecated APIs that clients have requested from one API server since it started, according to its metrics.
struct DeprecatedRequests: ChangingFact {
    static let name = "kubernetes.deprecated-requests"
    let command: RemoteCommand

    init(_ api: KubernetesAPI) { command = api.reading(Script.deprecatedRequests, limit: .seconds(30)) }

    struct Request: Codable, Sendable, Hashable {
        /// `GROUP/VERSION`.
        let api: String
        let resource: String
        /// The minor version that no longer serves the API.
        let removedIn: Int
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> [Request] {
        try KubernetesRows(answer).rows.compactMap { row in
            let pairs = row[0].matches(of: /([a-z_]+)="([^"]*)"/).map { (String($0.1), String($0.2)) }
            let labels = Dictionary(pairs) { $1 }
            guard let removal = labels["removed_release"].flatMap({ WantedVersion($0) }) else { return nil }
            let api = [labels["group"] ?? "", labels["version"] ?? ""].filter { !$0.isEmpty }.joined(separator: "/")
            return Request(api: api, resource: labels["resource"] ?? "", removedIn: removal.minor)
        }.uniqued
    }
}

/// The objects of Kubernetes' own alpha APIs that no other version serves.
struct AlphaObjects: ChangingFact {
    static let name = "kubernetes.alpha-objects"
    let command: RemoteCommand

    init(_ api: KubernetesAPI) { command = api.command(Script.alphaObjects) }

    struct Resource: Codable, Sendable, Hashable {
        /// `GROUP/VERSION`.
        let api: String
        let name: String
        let objects: Int
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> [Resource] {
        try KubernetesRows(answer).about("alpha", columns: 3)
            .map { Resource(api: $0[0], name: $0[1], objects: Int($0[2]) ?? 0) }.filter { $0.objects > 0 }
    }
}

/// The webhooks that fail a dry run of what a new API server and kubeadm write.
struct OwnWrites: ChangingFact {
    static let name = "kubernetes.own-writes"
    let command: RemoteCommand

    init(_ api: KubernetesAPI) { command = api.command(Script.ownWrites, limit: .seconds(40)) }

    struct Failure: Codable, Sendable, Hashable {
        let object: String
        let webhook: String
        /// False if the webhook answered and denied the write.
        let isSilent: Bool
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> [Failure] {
        try KubernetesRows(answer).about("failed", columns: 2).compactMap { row in
            guard let match = row[1].firstMatch(of: /(failed calling|admission) webhook "([^"]+)"/) else { return nil }
            return Failure(object: row[0], webhook: String(match.2), isSilent: match.1 == "failed calling")
        }.sorted { $0.object < $1.object }
    }
}

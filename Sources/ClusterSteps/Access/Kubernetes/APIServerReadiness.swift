package import ClusterModel
package import RunEngine

/// Whether a master's own API server is healthy, which decides whether it gets clients and counts as ready.
///
/// The check runs on the master, against its own address, as the administrator. `/readyz` alone is not enough: distributions exclude etcd
/// from it, and it can return 200 with a dead or empty etcd. So an object is read as well, without a `resourceVersion`, which forces a
/// quorum read from etcd. The object's uid identifies the cluster. Every aggregated API is queried too, because another API server may
/// reach one that this server cannot. `StepContext.proveAPIServer` waits for this fact, and adds a write.
/// another API server may reach what this one does not. `StepContext.proveAPIServer` waits for it, and adds a write.
package struct APIServerReadiness: Fact {
    package static let name = "apiserver.ready"
    private let api: KubernetesAPI

    package init(of host: Host, in cluster: Cluster) { api = KubernetesAPI(on: host, in: cluster) }

    package struct Value: Codable, Sendable, Hashable, TroubleReporting {
        /// Why the API server is not healthy; nil if it is.
        package let problem: String?
        /// The uid of the namespace kube-system, equal on all masters of one cluster; empty when it cannot be read.
        package let cluster: String
        /// Aggregated APIs that answer through this API server, such as `metrics.k8s.io/v1beta1`.
        package let aggregated: [String]
        /// Aggregated APIs that do not answer, with the reason.
        package let silent: [String: String]
        /// True if the problem is one that the next request may not have; nil otherwise.
        var isPassing: Bool?

        package init(
            problem: String?,
            cluster: String = "",
            aggregated: [String] = [],
            silent: [String: String] = [:]
        ) {
            (self.problem, self.cluster) = (problem, cluster)
            (self.aggregated, self.silent) = (aggregated, silent)
        }

        package var isReady: Bool { problem == nil }
        package var trouble: Trouble? { isReady ? nil : isPassing == true ? .passing : .lasting }
    }

    package var command: RemoteCommand {
        api.reading(Script.apiServerReadiness, limit: .seconds(5))
    }

    package func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let rows = try KubernetesRows(answer)
        let readyz = try APIAnswer("readyz", in: rows)
        let cluster = try APIAnswer("cluster", in: rows)
        let apis = try APIAnswer("apis", in: rows)
        if let why = readyz.obstacleToLooking(at: "/readyz") { throw why }
        if readyz.isGood, let why = cluster.obstacleToLooking(at: "reading kube-system") { throw why }
        if readyz.isGood, cluster.isForbidden {
            throw OperatorMessage.refusal("the administrator may not read kube-system (403)", next: APIAnswer.remedy)
        }
        var problem =
            readyz.problem(of: "/readyz") ?? cluster.problem(of: "reading kube-system")
            ?? apis.problem(of: "listing aggregated APIs")
        if readyz.isRefused, rows.rows.allSatisfy({ $0 != ["manifest"] }) {
            problem = problem.map { "\($0), and it has no manifest" }
        }
        var silent: [String: String] = [:]
        let offered = try rows.about("api", columns: 3)
        for row in offered { silent[row[0]] = APIAnswer(isGood: row[1] == "ok", text: row[2]).problem(of: nil) }
        var value = Value(
            problem: problem,
            cluster: cluster.isGood ? cluster.text : "",
            aggregated: offered.map { $0[0] }.filter { silent[$0] == nil }.sorted(),
            silent: silent
        )
        if [readyz, cluster, apis].first(where: { !$0.isGood })?.isPassing == true { value.isPassing = true }
        return value
    }

    /// No change depends on this fact.
    package func bound(_ value: Value) throws -> JSONValue? { nil }
}

/// What kubectl said when an API server was asked for one path (api-request.sh).
struct APIAnswer {
    let isGood: Bool
    /// The wanted part of the answer, or kubectl's error message.
    let text: String

    init(isGood: Bool, text: String) { (self.isGood, self.text) = (isGood, text) }

    init(_ what: String, in rows: KubernetesRows) throws {
        guard let row = try rows.about(what, columns: 2).first else { throw IncompleteAnswer(section: what) }
        self.init(isGood: row[0] == "ok", text: row[1])
    }

    var isRefused: Bool { !isGood && text.contains(" was refused - did you specify") }

    var isForbidden: Bool { !isGood && text.contains("(Forbidden)") }

    static let remedy = "on that master: kubectl --kubeconfig /etc/kubernetes/admin.conf get --raw /readyz"

    /// The error if kubectl or its kubeconfig is at fault, so that the API server's state is unknown; otherwise nil.
    func obstacleToLooking(at what: String) -> OperatorMessage? {
        guard let problem = problem(of: what) else { return nil }
        let isKubectlsOwn = [
            "error loading config", "Error in configuration", "unable to read", "error: tls:", "error: unable to load",
        ]
        .contains(where: text.contains)
        return isKubectlsOwn || text.contains("(Unauthorized)") ? .refusal(problem, next: Self.remedy) : nil
    }

    /// A short description of the failure; nil if the request succeeded.
    ///
    /// A starting API server refuses all clients for a few seconds, until it has loaded RBAC, so 403 means "not yet".
    func problem(of what: String?) -> String? {
        guard !isGood else { return nil }
        let place = what.map { "\($0): " } ?? ""
        let failing = text.split(separator: " ").filter { $0.hasPrefix("[-]") }.map { $0.dropFirst(3) }
        if !failing.isEmpty { return "\(what ?? "it") answers 500: \(failing.joined(separator: ", ")) failed" }
        if isRefused { return "connection refused" }
        if isForbidden { return "\(place)it is starting, or does not let the administrator ask (403)" }
        if text.contains("(Unauthorized)") { return "\(place)it does not know the administrator's certificate (401)" }
        if Self.timeouts.contains(where: text.contains) {
            return "\(place)no answer in time"
        }
        // `Error from server (ServiceUnavailable): …`, `Unable to connect to the server: …`
        let hasHead = text.hasPrefix("Error from server") || text.hasPrefix("Unable to connect to the server")
        guard hasHead, let colon = text.firstRange(of: ": ") else { return place + (text.isEmpty ? "no answer" : text) }
        return place + text[colon.upperBound...]
    }
}

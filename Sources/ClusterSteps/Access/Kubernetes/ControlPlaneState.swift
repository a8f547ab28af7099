import ClusterModel
import RunEngine

/// A master's own control plane: its version, its manifests' images, the age of its processes, and its access through the VIP.
///
/// `APIServerReadiness` checks whether the API server is healthy.
struct ControlPlaneState: Fact {
    static let name = "controlplane.state"
    private let api: KubernetesAPI
    private let through: String

    init(of master: Host, in cluster: Cluster) {
        api = KubernetesAPI(on: master, in: cluster)
        // Some external load balancers fail a master's request when they send it back to that master.
        through = cluster.vip == nil ? "" : cluster.vipURL ?? ""
    }

    struct Value: Codable, Sendable, Hashable, TroubleReporting {
        /// Reported by the running API server; empty if it does not answer.
        let version: String
        /// Why the kubelet is about to restart the API server; nil if `/livez` succeeds.
        let livez: String?
        /// Why a request through the VIP fails; nil if it succeeds, or if there is no VIP.
        let vip: String?
        /// Images in the manifests by component.
        let images: [String: String]
        /// For how many seconds each component's process has been running, etcd's where it is a static pod.
        let ages: [String: Int]
        /// Files that compete with the manifests; nil when there are none.
        let copies: [ManifestCopy]?
        /// True if a request has failed in a way that the next one may not; nil otherwise.
        var isPassing: Bool?

        var trouble: Trouble? { isPassing == true ? .passing : nil }
    }

    var command: RemoteCommand {
        api.reading(
            Script.controlPlaneState,
            with: [through],
            limit: .seconds(5)
        )
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let rows = try KubernetesRows(answer)
        let version = try APIAnswer("version", in: rows)
        let livez = try APIAnswer("livez", in: rows)
        let vip = try rows.about("vip", columns: 2).isEmpty ? nil : APIAnswer("vip", in: rows)
        var ages: [String: Int] = [:]
        for row in try rows.about("age", columns: 2) {
            guard let seconds = Int(row[1]) else { continue }
            ages[row[0]] = min(max(0, seconds), ages[row[0]] ?? .max)
        }
        let copies = ManifestCopy.copies(among: try rows.about("manifest", columns: 3))
        return Value(
            version: version.isGood ? ProgramVersion(in: version.text)?.description ?? "" : "",
            livez: livez.problem(of: "/livez"),
            vip: vip?.problemOfVIP,
            images: Dictionary(
                try rows.about("image", columns: 2).map { ($0[0], $0[1]) },
                uniquingKeysWith: { first, _ in first }
            ),
            ages: ages,
            copies: copies.isEmpty ? nil : copies,
            isPassing: version.isPassing || livez.isPassing || vip?.isPassing == true ? true : nil
        )
    }

    /// A master may be upgraded between two readings.
    func bound(_ value: Value) throws -> JSONValue? { nil }
}

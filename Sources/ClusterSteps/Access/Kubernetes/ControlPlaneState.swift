import ClusterModel
import RunEngine

/// A master's own control plane: its version, what its manifests say, since when the processes run, and the way through the VIP.
///
/// Whether its API server serves is for `APIServerReadiness` to say.
struct ControlPlaneState: Fact {
    static let name = "controlplane.state"
    private let api: KubernetesAPI
    private let through: String

    init(of master: Host, in cluster: Cluster) {
        api = KubernetesAPI(on: master, in: cluster)
        through = cluster.vipURL ?? ""
    }

    struct Value: Codable, Sendable, Hashable {
        /// By the running API server; empty when it does not answer.
        let version: String
        /// Why its kubelet is about to restart the API server; nil when `/livez` is well.
        let livez: String?
        /// What the way through the VIP lacks; nil when it is ready, or there is no VIP.
        let vip: String?
        /// Images in the manifests by component.
        let images: [String: String]
        /// For how many seconds each component's process has been running, etcd's where it is a static pod.
        let ages: [String: Int]
        /// Files that compete with the manifests; nil when there are none.
        let copies: [ManifestCopy]?
    }

    var command: RemoteCommand {
        api.command(
            Script.controlPlaneState,
            with: [through],
            limit: .seconds(5)
        )
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let rows = try KubernetesRows(answer)
        let version = try APIAnswer("version", in: rows)
        let vip = try rows.about("vip", columns: 2).isEmpty ? nil : APIAnswer("vip", in: rows)
        var ages: [String: Int] = [:]
        for row in try rows.about("age", columns: 2) {
            guard let seconds = Int(row[1]) else { continue }
            ages[row[0]] = min(max(0, seconds), ages[row[0]] ?? .max)
        }
        let copies = ManifestCopy.copies(among: try rows.about("manifest", columns: 3))
        return Value(
            version: version.isGood ? ProgramVersion(in: version.text)?.description ?? "" : "",
            livez: try APIAnswer("livez", in: rows).problem(of: "/livez"),
            vip: vip?.problemOfVIP,
            images: Dictionary(
                try rows.about("image", columns: 2).map { ($0[0], $0[1]) },
                uniquingKeysWith: { first, _ in first }
            ),
            ages: ages,
            copies: copies.isEmpty ? nil : copies
        )
    }

    /// A master is upgraded between looks.
    func bound(_ value: Value) throws -> JSONValue? { nil }
}

import ClusterModel
import RunEngine

/// The control plane's static pods on all masters, as their kubelets report them.
///
/// The status lags: for a minute after a start it may describe the previous pod. `ControlPlaneState` checks the processes directly.
struct StaticPods: Fact {
    static let name = "kubernetes.static-pods"
    private let api: KubernetesAPI

    init(_ api: KubernetesAPI) { self.api = api }

    struct Pod: Codable, Sendable, Hashable {
        let node: String
        /// `kube-apiserver`, `kube-controller-manager`, `kube-scheduler` or `etcd`.
        let component: String
        let image: String
        let runningImage: String
        let isReady: Bool
        let restarts: Int
    }

    struct Value: Codable, Sendable, Hashable {
        let pods: [Pod]
    }

    var command: RemoteCommand { api.command(Script.staticPods, limit: .seconds(9)) }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        func first(_ text: String) -> String { text.split(separator: " ").first.map(String.init) ?? "" }
        return Value(
            pods: try KubernetesRows(answer).about("pod", columns: 6).map { row in
                Pod(
                    node: row[0],
                    component: row[1],
                    image: first(row[2]),
                    runningImage: first(row[3]),
                    isReady: row[4] == "True",
                    restarts: Int(first(row[5])) ?? 0
                )
            }
        )
    }

    /// Restarts are no reason to plan again.
    func bound(_ value: Value) throws -> JSONValue? { nil }
}

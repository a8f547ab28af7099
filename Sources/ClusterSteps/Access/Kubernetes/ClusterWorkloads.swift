import ClusterModel
import RunEngine

/// A PodDisruptionBudget: how many of its pods may be evicted now.
struct DisruptionBudget: Codable, Sendable, Hashable {
    let namespace: String
    let name: String
    let allowed: Int
    let healthy: Int
    let desired: Int
    /// How many pods it covers.
    let expected: Int
    /// Nil if the PodDisruptionBudget has no selector, and so covers no pod.
    let selector: LabelSelector?
    /// Kind and name of the owner, such as `Kafka/orders`; nil if there is no owner reference.
    var owner: String?

    var id: String { "\(namespace)/\(name)" }

    func covers(_ pod: PodEntry) -> Bool {
        pod.namespace == namespace && (selector?.matches(pod.labels) ?? false)
    }

    /// Allows no eviction although all of its pods are healthy, so waiting does not help.
    var isExhaustedForGood: Bool { allowed == 0 && expected > 0 && healthy >= expected }

    /// `demo/web allows no disruption: it needs 4 healthy pods and has 4`.
    var words: String {
        allowed == 0
            ? "\(id) allows no disruption: it needs \(desired) healthy pods and has \(healthy)"
            : "\(id) allows \(allowed) at a time"
    }
}

/// A ReplicaSet, StatefulSet, DaemonSet or ReplicationController that wants pods.
struct WorkloadEntry: Codable, Sendable, Hashable {
    let workload: WorkloadName
    let desired: Int
    let ready: Int
    /// What controls a ReplicaSet, such as its Deployment.
    var owner: WorkloadName?
    /// Of a DaemonSet; it rises when somebody changes the DaemonSet.
    var generation: Int?

    /// What its users call it.
    var application: WorkloadName { owner ?? workload }
}

/// PodDisruptionBudgets, and the workloads that recreate evicted pods.
struct ClusterWorkloads: Fact {
    static let name = "kubernetes.workloads"
    private let api: KubernetesAPI
    /// Empty for all.
    private let namespaces: [String]

    /// Reads at least these namespaces.
    ///
    /// Each takes five requests, so for many of them it reads the whole cluster, as it does for none.
    init(_ api: KubernetesAPI, in namespaces: Set<String> = []) {
        self.api = api
        self.namespaces = namespaces.count > 25 ? [] : namespaces.sorted()
    }

    struct Value: Codable, Sendable, Hashable {
        let budgets: [DisruptionBudget]
        let workloads: [WorkloadEntry]
        /// Nil when the whole cluster has none.
        let daemonSets: [WorkloadName]?
        /// The same with their pods; nil for none.
        var daemons: [WorkloadEntry]?

        var all: [WorkloadEntry] { workloads + (daemons ?? []) }
    }

    var command: RemoteCommand { api.reading(Script.clusterWorkloads, with: namespaces) }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let rows = try KubernetesRows(answer)
        let daemons = try rows.about("daemons", columns: 2)
        let counted = daemons.filter { $0.count >= 5 }.map { row in
            let name = WorkloadName(kind: "DaemonSet", namespace: row[0], name: row[1])
            return WorkloadEntry(
                workload: name,
                desired: Int(row[2]) ?? 0,
                ready: Int(row[3]) ?? 0,
                generation: Int(row[4])
            )
        }
        return Value(
            budgets: try rows.about("budget", columns: 9).map { row in
                DisruptionBudget(
                    namespace: row[0],
                    name: row[1],
                    allowed: Int(row[2]) ?? 0,
                    healthy: Int(row[3]) ?? 0,
                    desired: Int(row[4]) ?? 0,
                    expected: Int(row[5]) ?? 0,
                    selector: row[6].isEmpty ? nil : LabelSelector(labels: row[7], expressions: row[8]),
                    // Output recorded by earlier releases lacks this column.
                    owner: row.dropFirst(9).first?.split(separator: " ").first.map(String.init)
                )
            },
            workloads: try rows.about("workload", columns: 5).map { row in
                WorkloadEntry(
                    workload: WorkloadName(kind: row[0], namespace: row[1], name: row[2]),
                    desired: Int(row[3]) ?? 0,
                    ready: Int(row[4]) ?? 0,
                    owner: row[0] == "ReplicaSet" && row.count > 5 ? WorkloadName(row[5], in: row[1]) : nil
                )
            },
            daemonSets: daemons.isEmpty && namespaces.isEmpty
                ? nil : daemons.map { WorkloadName(kind: "DaemonSet", namespace: $0[0], name: $0[1]) },
            daemons: counted.isEmpty ? nil : counted
        )
    }

    /// Readiness changes all the time.
    func bound(_ value: Value) throws -> JSONValue? { nil }
}

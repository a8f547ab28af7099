import ClusterModel
import RunEngine

/// The fields of a pod that matter when its node leaves service.
struct PodEntry: Codable, Sendable, Hashable {
    let namespace: String
    let name: String
    let node: String
    let phase: String
    let isTerminating: Bool
    /// Kind and name of the pod's controller; nil for a pod that nothing recreates.
    let owner: WorkloadName?
    /// A mirror pod, which a kubelet creates from a file and which cannot be evicted.
    let isMirror: Bool
    /// Has an `emptyDir` volume, which is deleted with the pod.
    let hasLocalData: Bool
    let isReady: Bool
    let created: UTCMoment?
    /// Why a container is waiting, such as `ImagePullBackOff`; empty if none is.
    let waiting: String
    let labels: [String: String]
    /// Nil, like `placement`, in output that earlier releases recorded.
    var progress: PodProgress?
    var placement: PodPlacement?
    /// The API group of `owner`.
    var ownerGroup: String?

    var id: String { "\(namespace)/\(name)" }
    /// The pod's owner is not one of Kubernetes' built-in controllers.
    var isOfOperator: Bool {
        guard let owner else { return false }
        // OpenKruise has its own kinds StatefulSet and DaemonSet.
        if ownerGroup?.contains(".") == true { return true }
        return !["ReplicaSet", "StatefulSet", "ReplicationController", "DaemonSet", "Job", "Node"].contains(owner.kind)
    }
    var isFinished: Bool { phase == "Succeeded" || phase == "Failed" }
}

/// Since when a pod runs, or why it does not.
struct PodProgress: Codable, Sendable, Hashable {
    var restartPolicy = "Always"
    /// When the condition Ready last changed.
    var since: UTCMoment?
    /// When its youngest running container started.
    var started: UTCMoment?
    var restarts = 0
    /// Why the container with the most restarts ended last; after a reboot, that is `Unknown`.
    var ending = ""
    /// Why it is not ready, in Kubernetes' words.
    var obstacle = ""
}

extension PodProgress {
    fileprivate init?(_ columns: [String]) {
        guard columns.count >= 6 else { return nil }
        self.init(
            restartPolicy: columns[0],
            since: ClusterNodes.moment(columns[1]),
            started: ClusterNodes.moment(columns[2]),
            restarts: Int(columns[3]) ?? 0,
            ending: columns[4],
            obstacle: columns[5]
        )
    }
}

/// All pods of the cluster, of one node or of one namespace: a line each, so that 5000 of them are about a MiB.
struct ClusterPods: Fact {
    static let name = "kubernetes.pods"
    private let api: KubernetesAPI
    private let selector: String?

    init(_ api: KubernetesAPI, on node: String? = nil) {
        self.api = api
        selector = node.map { "spec.nodeName=\($0)" }
    }

    init(_ api: KubernetesAPI, in namespace: String) {
        self.api = api
        selector = "metadata.namespace=\(namespace)"
    }

    struct Value: Codable, Sendable, Hashable {
        let pods: [PodEntry]

        func pods(on node: String) -> [PodEntry] { pods.filter { $0.node == node } }
    }

    var command: RemoteCommand {
        api.reading(Script.clusterPods, with: selector.map { [$0] } ?? [])
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value { try Self.read(answer) }

    static func read(_ answer: ProbeBatch.Answer) throws -> Value {
        Value(
            pods: try KubernetesRows(answer).about("pod", columns: 12).map { row in
                PodEntry(
                    namespace: row[0],
                    name: row[1],
                    node: row[2],
                    phase: row[3],
                    isTerminating: !row[4].isEmpty,
                    owner: WorkloadName(row[5], in: row[0]),
                    isMirror: !row[6].isEmpty,
                    hasLocalData: !row[7].isEmpty,
                    isReady: row[8] == "True",
                    created: ClusterNodes.moment(row[9]),
                    waiting: row[10].split(separator: " ").first.map(String.init) ?? "",
                    labels: LabelSelector.pairs(row[11]),
                    progress: PodProgress(Array(row.dropFirst(12))),
                    placement: PodPlacement(Array(row.dropFirst(18))),
                    ownerGroup: row.dropFirst(25).first?.split(separator: "/").dropLast().first.map(String.init)
                )
            }
        )
    }

    /// Pods come and go.
    func bound(_ value: Value) throws -> JSONValue? { nil }
}

import ClusterModel
import RunEngine

/// The fields of a pod that matter for draining a node.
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

    var id: String { "\(namespace)/\(name)" }
    /// The pod's owner is not one of Kubernetes' built-in controllers.
    var isOfOperator: Bool {
        guard let owner else { return false }
        return !["ReplicaSet", "StatefulSet", "ReplicationController", "DaemonSet", "Job", "Node"].contains(owner.kind)
    }
    var isFinished: Bool { phase == "Succeeded" || phase == "Failed" }
}

/// The owner of pods: kind, namespace and name.
struct WorkloadName: Codable, Sendable, Hashable, Comparable, CustomStringConvertible {
    let kind: String
    let namespace: String
    let name: String

    var description: String { "\(kind) \(namespace)/\(name)" }

    static func < (left: Self, right: Self) -> Bool {
        (left.namespace, left.name, left.kind) < (right.namespace, right.name, right.kind)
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
        api.listing(Script.clusterPods, with: selector.map { [$0] } ?? [])
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value { try Self.read(answer) }

    static func read(_ answer: ProbeBatch.Answer) throws -> Value {
        Value(
            pods: try KubernetesRows(answer).about("pod", columns: 12).map { row in
                let owner = row[5].split(separator: "/", maxSplits: 1).map(String.init)
                return PodEntry(
                    namespace: row[0],
                    name: row[1],
                    node: row[2],
                    phase: row[3],
                    isTerminating: !row[4].isEmpty,
                    owner: owner.count == 2 ? WorkloadName(kind: owner[0], namespace: row[0], name: owner[1]) : nil,
                    isMirror: !row[6].isEmpty,
                    hasLocalData: !row[7].isEmpty,
                    isReady: row[8] == "True",
                    created: ClusterNodes.moment(row[9]),
                    waiting: row[10].split(separator: " ").first.map(String.init) ?? "",
                    labels: LabelSelector.pairs(row[11])
                )
            }
        )
    }

    /// Pods come and go.
    func bound(_ value: Value) throws -> JSONValue? { nil }
}

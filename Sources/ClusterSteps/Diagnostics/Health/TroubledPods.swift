import ClusterModel
import RunEngine

/// The system's pods that are not ready or have restarted, and the pods of all namespaces that get no node or no sandbox.
///
/// `system-pods.sh` decides what belongs to the system; pods of Jobs do not. Pods that have finished or are being deleted never
/// count. Times are seconds before the master's clock.
struct TroubledPods: ChangingFact {
    static let name = "kubernetes.troubled-pods"

    let command: RemoteCommand

    init(_ api: KubernetesAPI) { command = api.reading(Script.troubledPods) }

    struct Pod: Codable, Sendable, Hashable {
        let namespace: String
        let name: String
        let node: String
        /// The workload that the pod belongs to, such as `coredns` or `kube-scheduler`.
        let workload: String
        /// Whether its replacement may run on another node.
        let canMove: Bool

        /// From the columns `NAMESPACE/NAME`, node and `KIND/NAME` of its owner.
        init(_ row: [String]) {
            namespace = String(row[0].prefix { $0 != "/" })
            name = String(row[0].dropFirst(namespace.count + 1))
            node = row[1]
            let owner = row[2].split(separator: "/").map(String.init)
            canMove = ["ReplicaSet", "StatefulSet"].contains(owner.first)
            workload =
                switch owner.first {
                case "ReplicaSet": owner[owner.count - 1].split(separator: "-").dropLast().joined(separator: "-")
                case "DaemonSet", "StatefulSet": owner[owner.count - 1]
                // A CronJob appends the time to the names of its Jobs.
                case "Job": owner[owner.count - 1].replacing(/-[0-9]+$/, with: "")
                default: name.hasSuffix("-" + node) ? String(name.dropLast(node.count + 1)) : name
                }
        }
    }

    struct Unready: Codable, Sendable, Hashable {
        let pod: Pod
        let seconds: Int64
        /// The reason that Kubernetes gives for a waiting container; empty if no container waits.
        let reason: String
    }

    /// A container's last exit.
    struct Ending: Codable, Sendable, Hashable {
        let pod: Pod
        let restarts: Int
        let wasOutOfMemory: Bool
        let exitCode: Int
        let secondsAgo: Int64
        let secondsRun: Int64
    }

    struct Pending: Codable, Sendable, Hashable {
        let namespace: String
        let name: String
        let seconds: Int64
        /// The scheduler's message; empty if no scheduler has processed the pod.
        let why: String
    }

    /// A pod that has a node, and whose last attempt to create its sandbox failed.
    struct Sandboxless: Codable, Sendable, Hashable {
        let pod: Pod
        let seconds: Int64
        /// The container runtime's message.
        let why: String
    }

    struct Value: Codable, Sendable, Hashable {
        var systemPods = 0
        var unready: [Unready] = []
        var endings: [Ending] = []
        var pending: [Pending] = []
        var sandboxless: [Sandboxless] = []
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let rows = try KubernetesRows(answer)
        guard let now = try rows.about("clock", columns: 1).first.flatMap({ Int64($0[0]) }) else {
            throw IncompleteAnswer(section: "clock")
        }
        func age(_ text: String) -> Int64 { now - (UTCMoment(rfc3339: text)?.seconds ?? 0) }
        func lastEvents(_ reason: String) throws -> [String: [String]] {
            Dictionary(try rows.about(reason, columns: 3).map { ($0[0], $0) }) { age($0[1]) < age($1[1]) ? $0 : $1 }
        }
        let (failures, pulls) = (try lastEvents("FailedCreatePodSandBox"), try lastEvents("Pulling"))
        // If the network plugin cannot remove a failed sandbox either, the kubelet repeats only this event.
        let replacements = try lastEvents("SandboxChanged")
        return Value(
            systemPods: try rows.about("pod", columns: 0).count,
            unready: try rows.about("unready", columns: 5).map {
                Unready(pod: Pod($0), seconds: age($0[3]), reason: $0[4])
            },
            endings: try rows.about("ending", columns: 8).map { row in
                Ending(
                    pod: Pod(row),
                    restarts: Int(row[3]) ?? 0,
                    wasOutOfMemory: row[4] == "OOMKilled",
                    exitCode: Int(row[5]) ?? 0,
                    secondsAgo: age(row[7]),
                    // A container that could not be started has 1970 as its start.
                    secondsRun: row[4] == "StartError" ? 0 : age(row[6]) - age(row[7])
                )
            },
            pending: try rows.about("pending", columns: 4).map {
                Pending(namespace: $0[0], name: $0[1], seconds: age($0[2]), why: $0[3])
            },
            sandboxless: try rows.about("waiting", columns: 5).compactMap { row in
                let uid = row[3]
                let attempts = [failures[uid], replacements[uid]].compactMap { $0.map { age($0[1]) } }
                guard let lastAttempt = attempts.min() else { return nil }
                // The kubelet pulls only once there is a sandbox, but may report the pod's address only after the pull.
                if let pull = pulls[uid], age(pull[1]) <= lastAttempt { return nil }
                let why = failures[uid]?[2] ?? "the kubelet cannot replace the old one; its journal says why"
                return Sandboxless(pod: Pod(row), seconds: age(row[4]), why: why)
            }
        )
    }
}

import ClusterModel
import RunEngine

/// A cluster's load: its pods and their requests, Services, NetworkPolicies, and the permissions of anonymous clients.
struct ClusterLoad: ChangingFact {
    static let name = "kubernetes.load"

    let command: RemoteCommand

    init(_ api: KubernetesAPI) { command = api.reading(Script.clusterLoad, limit: .seconds(120)) }

    /// An amount of the resources that the scheduler counts.
    struct Amount: Codable, Sendable, Hashable {
        var millicores: Int64 = 0
        var bytes: Int64 = 0
        var pods: Int64 = 0

        static func + (left: Self, right: Self) -> Self {
            Self(
                millicores: left.millicores + right.millicores,
                bytes: left.bytes + right.bytes,
                pods: left.pods + right.pods
            )
        }
    }

    struct Node: Codable, Sendable, Hashable {
        var allocatable = Amount()
        var requested = Amount()
        /// The requests of the pods that a drain evicts, which are all except static pods and DaemonSet pods.
        var movable = Amount()
        /// The number of those pods that do not belong to the system.
        var applications = 0
    }

    struct Binding: Codable, Sendable, Hashable {
        /// Empty for a ClusterRoleBinding.
        let namespace: String
        let name: String
        let role: String
    }

    struct Value: Codable, Sendable, Hashable {
        var nodes: [String: Node] = [:]
        var pods = 0
        var containers = 0
        var servicesByNamespace: [String: Int] = [:]
        var networkPolicies = 0
        var daemonImages: [String] = []
        /// The bindings that name system:anonymous or system:unauthenticated.
        var openBindings: [Binding] = []
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let rows = try KubernetesRows(answer)
        var value = Value()
        for row in try rows.about("room", columns: 4) {
            value.nodes[row[0]] = Node(
                allocatable: Self.amount(cpu: row[1], memory: row[2], pods: Self.sum(row[3], times: 1))
            )
        }
        for row in try rows.about("pod", columns: 6) {
            let amount = Self.amount(cpu: row[4], memory: row[5], pods: 1)
            value.pods += 1
            value.containers += Int(UInt16(row[3]) ?? 0)
            guard var node = value.nodes[row[0]] else { continue }
            node.requested = node.requested + amount
            if row[2] != "DaemonSet", row[2] != "Node" {
                node.movable = node.movable + amount
                if row.dropFirst(6).first != "system" { node.applications += 1 }
            }
            value.nodes[row[0]] = node
        }
        for row in try rows.about("service", columns: 1) { value.servicesByNamespace[row[0], default: 0] += 1 }
        value.networkPolicies = try rows.about("policy", columns: 0).count
        value.daemonImages = try rows.about("daemon", columns: 1).map { $0[0] }.uniqued
        value.openBindings = try rows.about("open", columns: 3).map {
            Binding(namespace: $0[0], name: $0[1], role: $0[2])
        }
        return value
    }

    private static func amount(cpu: String, memory: String, pods: Int64) -> Amount {
        Amount(millicores: sum(cpu, times: 1000), bytes: sum(memory, times: 1), pods: pods)
    }

    private static let suffixes: [Substring: Double] = [
        "n": 1e-9, "u": 1e-6, "m": 1e-3, "k": 1e3, "M": 1e6, "G": 1e9, "T": 1e12, "P": 1e15,
        "Ki": 0x1p10, "Mi": 0x1p20, "Gi": 0x1p30, "Ti": 0x1p40, "Pi": 0x1p50,
    ]

    /// The sum of Kubernetes' quantities, such as `250m 1.5` or `64Mi 1e9`; capped, so that sums of sums cannot overflow.
    private static func sum(_ quantities: String, times scale: Double) -> Int64 {
        let total = quantities.split(separator: " ").reduce(0.0) { total, text in
            let number = text.prefix { $0.isNumber || $0 == "." }
            return total + (Double(text) ?? (Double(number) ?? 0) * (suffixes[text.dropFirst(number.count)] ?? 0))
        }
        return total.isFinite ? Int64(min(max(0, total * scale), 0x1p45).rounded()) : 0
    }
}

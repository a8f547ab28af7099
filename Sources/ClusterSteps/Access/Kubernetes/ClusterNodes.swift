import ClusterModel
import RunEngine

/// A node as the API server has it.
struct NodeEntry: Codable, Sendable, Hashable {
    let name: String
    let kubelet: String
    let isReady: Bool
    /// The reason of the Ready condition, followed by its message if the node is not Ready.
    let reason: String
    let isCordoned: Bool
    /// The run that cordoned the node, from Rollbook's annotation; nil if no run did.
    let cordonedBy: String?
    let taints: [String]
    let addresses: [String]
    /// When its kubelet last renewed its lease; nil when it has none.
    var renewed: UTCMoment?
    /// The node's other true conditions, such as `DiskPressure`; nil for none.
    var conditions: [String]?
    /// The boot id of its host when its kubelet last reported; nil if it has reported none.
    var boot: String?

    var version: KubernetesVersion? { KubernetesVersion(kubelet) }
}

/// All nodes, their leases and those of the control plane, and what time it is where the API server runs.
///
/// Images and labels are not transferred, so hundreds of nodes take only some tens of KiB.
struct ClusterNodes: Fact {
    static let name = "kubernetes.nodes"
    /// Set on a node together with the cordon, so that another run or `abandon` can see which run owns the cordon.
    static let annotation = "rollbook.io/cordoned-by"

    private let api: KubernetesAPI
    private let arguments: [String]

    /// `delay` is the seconds that the master waits before reading, for a second reading.
    init(_ api: KubernetesAPI, after delay: Int? = nil) {
        self.api = api
        arguments = delay.map { ["\($0)"] } ?? []
    }

    /// One node and its lease.
    fileprivate init(_ api: KubernetesAPI, named name: HostName) {
        self.api = api
        arguments = ["", name.text]
    }

    struct Value: Codable, Sendable, Hashable {
        private enum CodingKeys: String, CodingKey {
            case list = "nodes"
            case leases, clock, leaders
        }

        private var list: NodeList
        /// Leases of controller manager and scheduler by name.
        var leases: [String: UTCMoment]
        /// By the clock of the master that was asked.
        let clock: UTCMoment
        /// The host names of the holders of these leases; nil for none.
        var leaders: [String: String]?

        init(nodes: [NodeEntry], leases: [String: UTCMoment], clock: UTCMoment, leaders: [String: String]? = nil) {
            list = NodeList(nodes)
            self.leases = leases
            self.clock = clock
            self.leaders = leaders
        }

        var nodes: [NodeEntry] {
            get { list.all }
            set { list = NodeList(newValue) }
        }

        func node(of host: Host) -> NodeEntry? { list.node(of: host) }

        /// Like `node(of:)`, but throws if the host has no node.
        func entry(of host: Host) throws(OperatorMessage) -> NodeEntry {
            if let node = node(of: host) { return node }
            throw OperatorMessage(
                .refused,
                at: host.name.text,
                "the host is not a node of the cluster: no node has its name or its address \(host.clusterAddress)",
                state: "Nothing was changed",
                next: "kubectl get nodes -o wide"
            )
        }
    }

    var command: RemoteCommand { api.reading(Script.clusterNodes, with: arguments) }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let rows = try KubernetesRows(answer)
        var leases: [String: [String: UTCMoment]] = [:]
        var leaders: [String: String] = [:]
        for row in try rows.about("lease", columns: 3) {
            if row[0] == "kube-system", Self.components.contains(row[1]), row.count > 3, !row[3].isEmpty {
                // A holder calls itself HOST_UUID.
                leaders[row[1]] = String(row[3].prefix { $0 != "_" })
            }
            if let moment = Self.moment(row[2]) { leases[row[0], default: [:]][row[1]] = moment }
        }
        guard let clock = try rows.about("clock", columns: 1).first.flatMap({ Int64($0[0]) }) else {
            throw IncompleteAnswer(section: "clock")
        }
        let components = (leases["kube-system"] ?? [:]).filter { Self.components.contains($0.key) }
        return Value(
            nodes: try rows.about("node", columns: 7).map { row in
                let ready = row[2].split(separator: " ", maxSplits: 2)
                return NodeEntry(
                    name: row[0],
                    kubelet: row[1],
                    isReady: ready.first == "True",
                    reason: ready.count > 1 ? ready.dropFirst().joined(separator: ": ") : "no condition",
                    isCordoned: row[3] == "cordoned",
                    cordonedBy: row[4].isEmpty ? nil : row[4],
                    taints: row[5].split(separator: " ").map(String.init),
                    addresses: row[6].split(separator: " ").map(String.init),
                    renewed: leases["kube-node-lease"]?[row[0]],
                    conditions: row.count > 7 && !row[7].isEmpty ? row[7].words : nil,
                    boot: row.count > 8 && !row[8].isEmpty ? row[8] : nil
                )
            },
            leases: components,
            clock: UTCMoment(seconds: clock),
            leaders: leaders.isEmpty ? nil : leaders
        )
    }

    static let components: Set<String> = ["kube-controller-manager", "kube-scheduler"]

    /// `2026-11-20T23:02:29.270192Z`, to the millisecond.
    static func moment(_ text: String) -> UTCMoment? {
        UTCMoment(text.count == 27 ? text.prefix(23) + "Z" : text)
    }

    /// Nodes change while they are upgraded, and steps look again before they act.
    func bound(_ value: Value) throws -> JSONValue? { nil }
}

extension FactReader {
    /// A list that has the nodes of these hosts, if they have any; it may lack all others, and the leases of the control plane.
    ///
    /// Hundreds of nodes take seconds to list, so a single one is first asked for by its host's name.
    func nodes(of hosts: [Host], _ api: KubernetesAPI) async throws -> ClusterNodes.Value {
        if let host = hosts.first, hosts.count == 1, host.names == [host.name] {
            let named = try await read(ClusterNodes(api, named: host.name), on: api.master.name)
            if named.node(of: host) != nil { return named }
        }
        return try await read(ClusterNodes(api), on: api.master.name)
    }
}

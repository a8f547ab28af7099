import ClusterModel
import RunEngine

/// `ca.followed`: nothing that can be seen from the cluster still depends on the old CA.
struct AuthorityFollowedGate: Gate {
    static let kind = "ca.followed"
    static let summary = "Namespaces, pods, webhooks and kubeconfigs trust the new CA"

    @Parameter("true: list what may not trust the new CA yet, and continue") var force = false

    func facts(in cluster: Cluster) -> [FactRequest] {
        KubernetesAPI.facts(in: cluster) + cluster.nodes.map { FactRequest(RotationState(cluster.paths), on: $0.name) }
    }

    func evaluate(_ facts: any FactReader) async throws -> GateVerdict {
        let nodes = facts.cluster.nodes
        let paths = facts.cluster.paths
        var phases: [RotationPhase?] = []
        for node in nodes { phases.append(try await facts.read(RotationState(paths), on: node.name)) }
        if phases.contains(.drop) { return .open(detail: "removal of the old CAs has already started", remarks: []) }
        func usesNewCA(_ phase: RotationPhase?) -> Bool { phase.map { $0 >= .issue } ?? false }
        let late = zip(nodes, phases).filter { _, phase in !usesNewCA(phase) }.map { node, _ in node.name.text }
        guard late.isEmpty else {
            return .refused(.refusal("no new CA is in use on \(late.listed)", next: "rollbook run ca-rotate"))
        }
        let api = try await KubernetesAPI.chosen(facts)
        var behind = try await AuthorityReachGate.nodesOutsideInventory(facts).map {
            "node \($0) is not in the inventory"
        }
        behind += try await facts.read(
            Stragglers(command: api.reading(Script.clusterStragglers, with: [paths.pki])),
            on: api.master.name
        )
        for node in nodes {
            behind += try await facts.read(Stragglers(command: paths.command(Script.hostStragglers)), on: node.name).map
            { "\(node.name): \($0)" }
        }
        guard behind.isEmpty || force else {
            return .refused(
                .refusal(
                    "these may trust only the old CA: \(behind.joined(separator: "; "))",
                    next: "restart or update them; --force continues without them"
                )
            )
        }
        return .open(
            detail: "all \(nodes.count) nodes use the new CA",
            remarks: behind + ["kubeconfigs outside the nodes cannot be checked"]
        )
    }
}

/// What may still depend on the old CA, grouped by kind.
struct Stragglers: ChangingFact {
    static let name = "ca.stragglers"
    let command: RemoteCommand

    func parse(_ answer: ProbeBatch.Answer) throws -> [String] {
        Dictionary(grouping: try KubernetesRows(answer).about("behind", columns: 2)) { $0[0] }
            .map { kind, rows in "\(kind): \(Set(rows.map { $0[1] }).sorted().listed)" }.sorted()
    }
}

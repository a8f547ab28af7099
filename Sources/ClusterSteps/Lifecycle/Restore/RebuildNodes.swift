import BackupStore
import ClusterModel
import RunEngine

/// `rebuild.nodes`: gives each renamed master's Node the labels and taints of its predecessor, and deletes the Nodes of lost masters.
struct RebuildNodes: RepeatableStep {
    static let kind = "rebuild.nodes"
    static let summary = "Move labels and taints to the Nodes of renamed masters, and delete the old Nodes"
    static let stepClass = StepClass.idempotent
    static let reversal = Reversal.irreversible(reason: "a deleted Node is gone")

    @Parameter("the backup's id") var backup: String
    @Parameter("the age identity file on the admin machine, for an encrypted backup") var identity = ""

    /// The labels that describe the machine, which the new kubelet sets itself.
    private static let ownLabels = [
        "kubernetes.io/hostname", "kubernetes.io/arch", "kubernetes.io/os", "beta.kubernetes.io/arch",
        "beta.kubernetes.io/os",
    ]

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let plane = try await LostControlPlane(backup: backup, identity: identity, facts, target)
        let changes =
            plane.newcomers.map {
                PlannedChange("give the Node \($0.node) the labels and taints of \($0.old.node)")
            }
            + plane.staleNodes(in: facts.cluster).map {
                PlannedChange("delete the Node \($0)", commands: ["kubectl delete node \($0)"])
            }
        return changes.isEmpty ? .noop("all masters keep their names") : .change(changes)
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let plane = try await LostControlPlane(backup: backup, identity: identity, context.facts, context.target)
        let api = try await KubernetesAPI.chosen(context.freshFacts())
        func node(_ name: String) async throws -> JSONValue? {
            let path = "/api/v1/nodes/\(name)"
            return try await context.freshFacts().read(
                LiveObjects(api: api, paths: [path], wanted: [path]),
                on: api.master.name
            ).objects[path]
        }
        for succession in plane.newcomers {
            // Old Nodes are deleted only after all new Nodes are patched. So if the old Node is gone, an earlier attempt did the work.
            guard let old = try await node(succession.old.node) else { continue }
            let host = succession.host.name
            try await context.wait(
                within: .minutes(3),
                failure: "its Node is not set up",
                next: "ssh \(host) sudo journalctl -u kubelet -n 50"
            ) {
                guard let new = try await node(succession.node) else {
                    return "the kubelet of \(host) has not registered"
                }
                let patch = Self.patch(of: new, toSucceed: old).json
                do {
                    try await api.kubectl(
                        ["patch", "node", succession.node, "--type=merge", "--patch", patch],
                        in: context
                    )
                } catch let failure as OperatorMessage {
                    return failure.event
                }
                return nil
            }
        }
        for name in plane.staleNodes(in: context.cluster) {
            try await api.kubectl(["delete", "node", name, "--ignore-not-found", "--wait=false"], in: context)
        }
        return StepNote()
    }

    /// Taints below `node.kubernetes.io` report a Node's condition, so each Node keeps its own.
    static func patch(of new: JSONValue, toSucceed old: JSONValue) -> JSONValue {
        func taints(_ node: JSONValue, ofCondition: Bool) -> [JSONValue] {
            (node["spec", "taints"]?.items ?? []).filter {
                ($0["key"]?.stringValue ?? "").hasPrefix("node.kubernetes.io/") == ofCondition
            }
        }
        var patch = JSONValue.object([:])
        patch["metadata", "resourceVersion"] = new["metadata", "resourceVersion"]
        patch["metadata", "labels"] = .object(
            (old["metadata", "labels"]?.entries ?? [:]).filter { !ownLabels.contains($0.key) }
        )
        let socket = SocketAnnotation.key
        patch["metadata", "annotations", socket] = old["metadata", "annotations", socket]
        patch["spec", "taints"] = .array(taints(old, ofCondition: false) + taints(new, ofCondition: true))
        return patch
    }
}

import ClusterModel
import RunEngine

/// Cordons and uncordons a node, and records which run owns the cordon.
///
/// A run's cordon and its annotation are one write, which succeeds only if the node has not changed since it was read. So if an operator
/// cordons the node at the same moment, the cordon stays the operator's.
enum NodeCordon {
    enum Outcome: Sendable, Hashable {
        /// Cordoned now, by this run.
        case cordoned
        /// Already cordoned: by the named run or, if that is nil, from outside Rollbook.
        case wasCordoned(by: String?)
    }

    /// Repeatable.
    static func cordon(_ node: String, in context: StepContext, _ api: KubernetesAPI) async throws -> Outcome {
        let printed = try await api.output(of: cordonCommand(node, run: context.run.text, api), in: context)
        let words = printed.split(whereSeparator: \.isWhitespace).map(String.init)
        switch words.first {
        case "cordoned": return .cordoned
        case "already": return .wasCordoned(by: words.dropFirst().first)
        default: throw OperatorMessage(.stepFailed, "cordoning \(node) gave no answer")
        }
    }

    enum Return: Sendable, Hashable {
        case uncordoned
        /// The node was already schedulable.
        case wasNot
        /// The cordon has another owner, so it stays.
        case kept
    }

    /// Removes a cordon that Rollbook set: only this run's, or any run's.
    static func uncordon(
        _ node: String,
        onlyOwn: Bool,
        in context: StepContext,
        _ api: KubernetesAPI
    ) async throws -> Return {
        let command = uncordonCommand(node, run: onlyOwn ? context.run.text : nil, api)
        let printed = try await api.output(of: command, in: context)
        switch printed.split(whereSeparator: \.isWhitespace).first {
        case "uncordoned": return .uncordoned
        case "schedulable": return .wasNot
        case "kept": return .kept
        default: throw OperatorMessage(.stepFailed, "uncordoning \(node) gave no answer")
        }
    }

    /// Removes this run's cordon if that is still possible, as part of a rollback.
    static func rollBack(_ context: StepContext) async throws {
        guard let host = context.target.host else { return }
        let facts = context.freshFacts()
        let api = try await KubernetesAPI.chosen(facts, avoiding: host.name, orItself: true)
        let nodes = try await facts.nodes(of: [host], api)
        // A node that left the cluster has no cordon to remove.
        guard let node = nodes.node(of: host) else { return }
        _ = try await uncordon(node.name, onlyOwn: true, in: context, api)
    }

    static func cordonCommand(_ node: String, run: String, _ api: KubernetesAPI) -> RemoteCommand {
        api.command(Script.cordonNode, with: [node, run])
    }

    /// `run` nil: a cordon of any run.
    static func uncordonCommand(_ node: String, run: String?, _ api: KubernetesAPI) -> RemoteCommand {
        api.command(Script.uncordonNode, with: [node, run ?? ""])
    }

}

/// What steps on nodes read before they decide.
enum NodeFacts {
    /// Only the facts of the master that is asked first; the other masters matter only if its API server is down.
    static func requests(_ target: StepTarget) -> [FactRequest] {
        Array(KubernetesAPI.facts(in: target.cluster).filter { $0.host != target.name }.prefix(1))
    }

    /// The node of the target's host, and the way to its API.
    static func node(
        _ facts: any FactReader,
        _ target: StepTarget,
        orItself: Bool = false
    ) async throws -> (api: KubernetesAPI, node: NodeEntry) {
        guard let host = target.host else { throw StepFault("a step on a node needs a host") }
        let api = try await KubernetesAPI.chosen(facts, avoiding: host.name, orItself: orItself)
        guard target.plannedHosts != nil else { return (api, try await facts.nodes(of: [host], api).entry(of: host)) }
        // A plan only reads, so all its steps can share the lists of one API server.
        let shared = try await KubernetesAPI.chosen(facts)
        return (shared, try await facts.read(ClusterNodes(shared), on: shared.master.name).entry(of: host))
    }
}

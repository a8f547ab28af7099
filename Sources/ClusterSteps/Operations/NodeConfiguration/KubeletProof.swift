import ClusterModel
import RunEngine

/// Verifies through the API that a restarted kubelet works for the cluster, which cannot be seen on its own host.
struct KubeletProof {
    private let host: Host
    private var excusedConditions: [String] = []
    /// Whether the pods of each owner were ready before the change.
    private var earlierPods: [String: Bool] = [:]
    private var mustAnswer = true

    init(of host: Host) { self.host = host }

    private func look(_ context: StepContext) async throws -> (node: NodeEntry, api: KubernetesAPI) {
        let facts = context.freshFacts()
        let api = try await KubernetesAPI.chosen(facts, avoiding: host.name, orItself: true, takingTurns: true)
        return (try await facts.read(ClusterNodes(api), on: api.master.name).entry(of: host), api)
    }

    /// Asks the kubelet through an API server, as `kubectl logs` and `exec` do.
    private func ask(
        _ path: String,
        _ seen: (node: NodeEntry, api: KubernetesAPI),
        _ context: StepContext
    ) async throws
        -> String
    {
        try await seen.api.kubectl(["get", "--raw", "/api/v1/nodes/\(seen.node.name)/proxy/\(path)"], in: context)
    }

    /// Whether the node's pods are ready, by `NAMESPACE/OWNER`; a static pod's owner is the node.
    ///
    /// A starting kubelet admits its pods again. It always admits the test pod, so the test pod cannot reveal a rejected pod.
    private func pods(
        _ seen: (node: NodeEntry, api: KubernetesAPI),
        _ context: StepContext
    ) async throws -> [String: Bool] {
        let row =
            #"{.metadata.namespace}/{.metadata.ownerReferences[0].name} {.status.conditions[?(@.type=="Ready")].status}"#
        let question = [
            "get", "pods", "--all-namespaces",
            "--field-selector=spec.nodeName=\(seen.node.name),status.phase!=Succeeded",
            "--selector=!rollbook.io/test", "-o", #"jsonpath={range .items[*]}\#(row){"\n"}{end}"#,
        ]
        let rows = try await seen.api.kubectl(question, in: context).lines.map(\.words)
        return Dictionary(rows.map { ($0.first ?? "", $0.last == "True") }) { $0 && $1 }
    }

    /// The newest request of this kubelet for a serving certificate, if it is neither approved nor denied.
    private func pendingRequest(_ seen: (node: NodeEntry, api: KubernetesAPI), _ context: StepContext) async -> String?
    {
        let question = [
            "get", "csr", "--field-selector=spec.signerName=kubernetes.io/kubelet-serving",
            "--sort-by=.metadata.creationTimestamp", "-o",
            #"jsonpath={range .items[*]}{.spec.username} {.metadata.name} {.status.conditions[*].type}{"\n"}{end}"#,
        ]
        let rows = (try? await seen.api.kubectl(question, in: context))?.lines.map(\.words) ?? []
        guard let newest = rows.last(where: { $0.first == "system:node:\(seen.node.name)" }), newest.count == 2 else {
            return nil
        }
        return String(newest[1])
    }

    mutating func recordBaseline(_ context: StepContext) async throws {
        let seen = try await look(context)
        excusedConditions = seen.node.conditions ?? []
        earlierPods = try await pods(seen, context)
        mustAnswer = (try? await ask("healthz", seen, context)) != nil
    }

    /// Nil once it has renewed its lease, is Ready without new pressure, runs its pods, and answers the API server.
    func problem(within timeout: Duration, _ context: StepContext) async throws -> String? {
        // The first lease that is read may still be the old kubelet's.
        var first: NodeEntry?
        let found: Awaited<Void> = try await context.watch(within: timeout, every: .seconds(2)) {
            do {
                let seen = try await look(context)
                first = first ?? seen.node
                let pressure = (seen.node.conditions ?? []).filter {
                    $0.hasSuffix("Pressure") && !excusedConditions.contains($0)
                }
                guard pressure.isEmpty else { return .notYet("the node has \(pressure.listed)", next: "") }
                guard seen.node.isReady else { return .notYet("the node is not Ready (\(seen.node.reason))", next: "") }
                guard seen.node.renewed != first?.renewed else {
                    return .notYet("the kubelet has not renewed its lease", next: "")
                }
                let now = try await pods(seen, context)
                let owners = Set(now.keys).union(earlierPods.keys)
                let unready = owners.filter { now[$0] != true && earlierPods[$0] != false }.sorted()
                guard unready.isEmpty else {
                    return .notYet("the pods of \(unready.listed) are not ready on the node", next: "")
                }
                guard mustAnswer else { return .done(()) }
                do { _ = try await ask("healthz", seen, context) } catch {
                    guard let request = await pendingRequest(seen, context) else { throw error }
                    let text = "the kubelet's request for a serving certificate is not approved"
                    return .notYet("\(text): kubectl certificate approve \(request)", next: "")
                }
                return .done(())
            } catch let error as any OperatorMessageConvertible {
                return .notYet("the kubelet cannot be seen through the API: \(error.operatorMessage.event)", next: "")
            }
        }
        guard case .notYet(let obstacle) = found else { return nil }
        return obstacle.text
    }

    /// A note on the keys that a flag or a drop-in of this node overrides; nil if there are none, or if the kubelet does not answer.
    func overridden(_ change: ConfigurationChange, _ context: StepContext) async -> String? {
        guard let answer = try? await ask("configz", look(context), context),
            let running = try? JSONValue(yaml: answer)["kubeletconfig"]
        else { return nil }
        let others = change.entries.compactMap { entry -> String? in
            // The kubelet puts its defaults in the place of zeros, and leaves out what is empty.
            guard !["0", "\"0s\"", "\"\""].contains(entry.value), let value = running.value(at: entry.path),
                value.stringValue != nil, (try? entry.isMet(by: value)) == false
            else { return nil }
            return "\(entry.name) \(value.inOneLine)"
        }
        guard !others.isEmpty else { return nil }
        return "\(host.name): its kubelet runs with \(others.listed), because a flag or a drop-in overrides it"
    }
}

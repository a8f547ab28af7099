import ClusterModel
import RunEngine

/// `node.uncordon`: allows pods on the node again, if a Rollbook run cordoned it.
///
/// The annotation shows who owns the cordon: this run, or an earlier run that stopped before this step. An operator's cordon stays.
struct UncordonNode: Step {
    static let kind = "node.uncordon"
    static let summary = "Uncordon a node, unless an operator cordoned it"
    static let stepClass = StepClass.idempotent
    var traits: StepTraits { StepTraits(Self.stepClass, purpose: .restoration) }

    struct Output: Codable, Sendable {
        let uncordoned: Bool
        /// The cordon has another owner, so it stays.
        let kept: Bool
    }

    func facts(on target: StepTarget) -> [FactRequest] { NodeFacts.requests(target) }

    /// A node without a run's cordon may have one when its turn comes, because this run drains it first.
    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        if await Self.ownAPIProblem(facts, target) != nil { return .unknown(until: DrainNode.kind) }
        let (_, node) = try await NodeFacts.node(facts, target, orItself: true)
        if node.isCordoned, let run = node.cordonedBy {
            return .change([
                PlannedChange(
                    "allow pods on \(node.name) again; run \(run) had cordoned it",
                    commands: ["kubectl uncordon \(node.name)"]
                )
            ])
        }
        return .unknown(until: DrainNode.kind)
    }

    func perform(_ context: StepContext) async throws -> Output {
        try await context.wait(
            within: context.cluster.settleTimeout,
            every: .seconds(3),
            failure: "the only master is not back",
            next: Diagnosis.log(of: "kube-apiserver", on: context.target.name)
        ) { await Self.ownAPIProblem(context.freshFacts(), context.target) }
        let (api, node) = try await currentNode(context)
        let done = try await NodeCordon.uncordon(node.name, onlyOwn: false, in: context, api)
        if done == .kept { context.progress("an operator's cordon stays") }
        return Output(uncordoned: done == .uncordoned, kept: done == .kept)
    }

    /// Waits for the kubelet of a rebooted host, because pods would be scheduled to a node that cannot start them.
    private func currentNode(_ context: StepContext) async throws -> (KubernetesAPI, NodeEntry) {
        let reboots = Self.mayNeedLaterStep(context) ? [] : try context.results(of: RebootHost.kind)
        let rebooted = RebootedNodes(reboots)
        return try await context.wait(
            within: context.cluster.settleTimeout,
            every: .seconds(2),
            failure: "the node stays cordoned"
        ) {
            let facts = context.freshFacts()
            let (api, node) = try await NodeFacts.node(facts, context.target, orItself: true)
            guard node.isCordoned, node.cordonedBy != nil,
                let problem = await rebooted.problem(of: node, on: context.target.name, facts)
            else { return .done((api, node)) }
            return .notYet(problem)
        }
    }

    /// Whether the kubelet may be unable to report until after the uncordon, so that a wait could never succeed.
    private static func mayNeedLaterStep(_ context: StepContext) -> Bool {
        // Without this gate, the runbook may start the kubelet in a later stage.
        guard context.hasGate(NodeReadyGate.kind) else { return true }
        // A single master may still have to return to its load balancer.
        if isOnlyMaster(context.target) { return true }
        // Any other step, such as a hook's `after`, may turn on something that the kubelet needs.
        return context.restOfTurn.contains { $0 != EnableIngress.kind && $0 != EnableBackend.kind }
    }

    private static func isOnlyMaster(_ target: StepTarget) -> Bool {
        target.cluster.hosts(in: .master).map(\.name) == [target.name]
    }

    /// With a single master, the API is down from that host's reboot until some time after the host is back.
    private static func ownAPIProblem(_ facts: any FactReader, _ target: StepTarget) async -> String? {
        guard let host = target.host, isOnlyMaster(target) else { return nil }
        switch await facts.look(at: APIServerReadiness(of: host, in: target.cluster), on: host.name) {
        case .seen(let server): return server.problem
        case .couldNotLook(let why): return why.event
        }
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        let (_, node) = try await NodeFacts.node(context.freshFacts(), context.target, orItself: true)
        if node.isCordoned, node.cordonedBy != nil { return .notDone(detail: "the node is still cordoned") }
        return .done(
            output: Output(uncordoned: !node.isCordoned, kept: node.isCordoned),
            detail: node.isCordoned ? "an operator's cordon stays" : "the node is schedulable"
        )
    }
}

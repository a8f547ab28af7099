import ClusterModel
import RunEngine

/// `node.drain`: cordons a node and evicts its pods, as their PodDisruptionBudgets allow.
///
/// The step makes short, repeatable calls of `kubectl drain` on another master, so nothing keeps running for long if Rollbook dies. At the
/// timeout it names the remaining pods and the PodDisruptionBudgets that block them, and the node stays cordoned. DaemonSet pods always
/// stay, and evictions always respect PodDisruptionBudgets.
struct DrainNode: ConsequentialStep {
    static let kind = "node.drain"
    static let summary = "Cordon a node and evict its pods within their PodDisruptionBudgets"
    static let stepClass = StepClass.idempotent
    var losses: [String] {
        (deleteLocalData ? ["the data in emptyDir volumes of evicted pods"] : [])
            + (allowUnmanaged ? ["evicted pods that have no controller to recreate them"] : [])
    }
    static let reversal = Reversal.undoable
    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, purpose: .preparation) }

    @Parameter("how long evictions may take") var timeout = Duration.minutes(10)
    @Parameter("also evict pods with emptyDir volumes; their data is lost") var deleteLocalData = false
    @Parameter("pods without a controller may be deleted; they are not recreated") var allowUnmanaged = false
    @Parameter("false: a host that is not a node is skipped") var required = true

    struct Output: Codable, Sendable {
        /// True if this run cordoned the node; false if it was already cordoned.
        let cordoned: Bool
        let evicted: Int
        /// The first evicted pods, sorted by name.
        let pods: [String]
        /// The workloads of these pods, as they were before the drain.
        let workloads: [WorkloadEntry]
    }

    /// How long one call of `kubectl drain` waits.
    private static let slice = 20
    private static let namesKept = 50

    func facts(on target: StepTarget) -> [FactRequest] { NodeFacts.requests(target) }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        if !required {
            let api = try await KubernetesAPI.chosen(facts, avoiding: target.name)
            if try await facts.read(ClusterNodes(api), on: api.master.name).node(of: target.requiredHost) == nil {
                return .noop("not a node")
            }
        }
        let (api, node) = try await NodeFacts.node(facts, target)
        let outlook = try await DrainOutlook.read(node.name, oneOf: target.plannedHosts, api, facts)
        if node.isCordoned, outlook.evicted.isEmpty { return .noop("already cordoned, with no pods to evict") }
        let ignored = try outlook.requirePossible(
            deleteLocalData: deleteLocalData,
            allowUnmanaged: allowUnmanaged,
            facts.ignored
        )
        let cordon: [String] =
            switch (node.isCordoned, node.cordonedBy) {
            case (false, _): []
            case (true, nil): ["\(node.name) was cordoned by an operator, and stays cordoned"]
            case (true, let run?): ["\(node.name) is cordoned by run \(run)"]
            }
        let drain = PlannedChange(
            outlook.summary,
            commands: ["kubectl drain \(node.name) " + flags.joined(separator: " ")]
        )
        return .change([drain] + (cordon + ignored + outlook.remarks).map { PlannedChange($0) })
    }

    private var flags: [String] {
        ["--ignore-daemonsets"] + (deleteLocalData ? ["--delete-emptydir-data"] : [])
            + (allowUnmanaged ? ["--force"] : [])
    }

    func perform(_ context: StepContext) async throws -> Output {
        let end = context.time.uptime + timeout
        let (api, node) = try await NodeFacts.node(context.freshFacts(), context.target)
        let cordon = try await NodeCordon.cordon(node.name, in: context, api)
        let facts = context.freshFacts()
        let pods = try await facts.read(ClusterPods(api, on: node.name), on: api.master.name).pods(on: node.name)
        let leaving = DrainOutlook(pods)
        let workloads = try await EvictedWorkloads.noted(context, on: node.name, facts, api)
        if !leaving.evicted.isEmpty { try await evict(leaving.evicted.count, from: node.name, in: context, until: end) }
        let isOurs =
            switch cordon {
            case .cordoned: true
            case .wasCordoned(let run): run == context.run.text
            }
        return Output(
            cordoned: isOurs,
            evicted: leaving.evicted.count,
            pods: leaving.evicted.prefix(Self.namesKept).map(\.id),
            workloads: workloads
        )
    }

    /// Calls `kubectl drain` until no pod is left, the timeout expires, or kubectl reports a permanent refusal.
    private func evict(_ count: Int, from node: String, in context: StepContext, until end: Duration) async throws {
        var left = count
        context.progress("\(counted(left, "pod")) to evict")
        var lastProblem: OperatorMessage?
        var refusals: [String] = []
        let last: Awaited<Void> = try await context.watch(within: end - context.time.uptime, every: .seconds(2)) {
            let remaining = (end - context.time.uptime).components.seconds
            do {
                // Choose the master again each time, because the previous one may be gone.
                let api = try await KubernetesAPI.chosen(
                    context.freshFacts(),
                    avoiding: context.target.name,
                    takingTurns: true
                )
                let slice = Int(max(1, min(Int64(Self.slice), remaining)))
                let command = Self.command(node, seconds: slice, flags, api)
                let result = try await api.run(command, in: context, deadline: .seconds(slice + 60))
                let answer = DrainAnswer(result)
                if answer.isDone { return .done(()) }
                if let refusal = answer.refusal { throw DrainRefused(message: refusal) }
                refusals = answer.refusals
                if let pods = answer.pods { left = DrainOutlook(pods).evicted.count }
                lastProblem = answer.complaint.map { OperatorMessage(.stepFailed, $0) }
            } catch let refused as DrainRefused {
                throw refused.message.completed(state: "\(node) stays cordoned; \(count - left) pods were evicted")
            } catch let message as OperatorMessage {
                lastProblem = message
            } catch let error as TransportError where [.lost, .deadline, .idle].contains(error.kind) {
                // A master that many drains go through may have kept this one waiting.
                lastProblem = OperatorMessage(.unreachable, error.description)
            }
            let why = refusals.first.map { "; \($0)" } ?? ""
            return .notYet((left == 1 ? "1 pod left" : "\(left) pods left") + why, next: "")
        }
        guard case .notYet = last else { return }
        throw try await late(node, evicted: count - left, lastProblem, refusals, in: context)
            .continued(by: .resume(or: .abandon(why: "To roll back")))
    }

    /// Why the node is not empty when the timeout expires.
    private func late(
        _ node: String,
        evicted: Int,
        _ problem: OperatorMessage?,
        _ refusals: [String],
        in context: StepContext
    ) async throws -> OperatorMessage {
        let state = "\(node) stays cordoned; \(evicted) pods were evicted"
        do {
            let facts = context.freshFacts()
            let api = try await KubernetesAPI.chosen(facts, avoiding: context.target.name)
            let outlook = try await DrainOutlook.read(node, oneOf: nil, api, facts)
            let number = outlook.evicted.count
            return OperatorMessage(
                .deadline,
                "after \(timeout.brief) \(number == 1 ? "1 pod is" : "\(number) pods are") still there: "
                    + outlook.culprits
                    + (refusals.isEmpty ? "" : "; kubectl says: \(refusals.joined(separator: "; "))"),
                state: state
            )
        } catch let error where !(error is CancellationError) {
            let why = problem?.event ?? "the pods that are left cannot be listed"
            return OperatorMessage(
                .deadline,
                "the node is not drained after \(timeout.brief): \(why)",
                state: state
            )
        }
    }

    static func command(_ node: String, seconds: Int, _ flags: [String], _ api: KubernetesAPI) -> RemoteCommand {
        api.command(Script.drainNode, with: [node, String(seconds)] + flags)
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        let facts = context.freshFacts()
        let (api, node) = try await NodeFacts.node(facts, context.target)
        guard node.isCordoned else { return .notDone(detail: "the node is not cordoned") }
        let pods = try await facts.read(ClusterPods(api, on: node.name), on: api.master.name).pods(on: node.name)
        let left = DrainOutlook(pods).evicted.count
        guard left == 0 else { return .notDone(detail: left == 1 ? "1 pod is left" : "\(left) pods are left") }
        let output = Output(cordoned: node.cordonedBy == context.run.text, evicted: 0, pods: [], workloads: [])
        return .done(output: output, detail: "already cordoned, with no pods to evict")
    }

    func undo(_ output: Output, _ context: StepContext) async throws {
        guard output.cordoned else { return }
        try await NodeCordon.rollBack(context)
    }
}

private struct DrainRefused: Error { let message: OperatorMessage }

/// The result of one call of `kubectl drain`, and the pods that are left.
struct DrainAnswer {
    /// Nil if the pods could not be listed.
    let pods: [PodEntry]?
    let complaint: String?
    /// The first three reasons why pods were not evicted, such as a webhook's denial, but not an exhausted PodDisruptionBudget or a
    /// timeout.
    let refusals: [String]
    private let code: Int?

    init(_ result: CommandResult) {
        let answer = ProbeBatch.Answer(exitCode: result.exitCode, output: result.output.bytes)
        pods = try? ClusterPods.read(answer).pods
        complaint = KubernetesAPI.complaint(result.errorOutput.text)
        var refusals: [String] = []
        for line in result.errorOutput.text.split(separator: "\n") where line.hasPrefix("error when evicting ") {
            let isWaiting = line.contains(" (will retry after ") || line.contains("global timeout reached")
            if !isWaiting, !refusals.contains(String(line)) { refusals.append(String(line)) }
        }
        self.refusals = Array(refusals.prefix(3))
        code = result.output.text.split(separator: "\n").first { $0.hasPrefix("drain\t") }
            .flatMap { Int($0.dropFirst("drain\t".count)) }
    }

    var isDone: Bool { code == 0 }

    /// A failure that waiting does not fix.
    var refusal: OperatorMessage? {
        guard let complaint, code != 0 else { return nil }
        if complaint.contains("use --delete-emptydir-data to override") {
            return OperatorMessage(
                .refused,
                complaint,
                next: "if that data may be lost, add --delete-emptydir-data (in a step: deleteLocalData: true)"
            )
        }
        // kubectl reports a pod whose DaemonSet was deleted with the second message.
        if complaint.contains("use --force to override")
            || (complaint.contains("daemonsets.apps") && complaint.contains("not found"))
        {
            return OperatorMessage(
                .refused,
                complaint,
                next: "if these pods may be lost, add --allow-unmanaged (in a step: allowUnmanaged: true)"
            )
        }
        return complaint.contains("(NotFound): nodes") ? OperatorMessage(.refused, complaint) : nil
    }
}

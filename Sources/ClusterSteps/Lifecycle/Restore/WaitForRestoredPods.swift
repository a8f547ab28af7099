import ClusterModel
import RunEngine

/// `objects.ready`: waits until the restored workloads have as many ready pods as they had in the backup.
///
/// Every workload of the selection counts, whether `objects.restore` has created it or left it out. So a wrong decision there shows here.
struct WaitForRestoredPods: RepeatableStep {
    static let kind = "objects.ready"
    static let summary = "Wait until restored workloads have the ready pods that they had in the backup"
    static let stepClass = StepClass.read

    @Parameter("the backup's id") var backup: String
    @Parameter("the namespace; without objects, all of it") var namespace = ""
    @Parameter("single objects, as TYPE/NAME") var objects: [String] = []
    @Parameter("true: objects that exist and differ are replaced") var overwrite = false
    @Parameter("the age identity file on the admin machine, for an encrypted backup") var identity = ""
    @Parameter("how long to wait for the pods") var timeout = Duration.minutes(3)

    /// A workload with fewer ready pods than it should have.
    private struct Shortfall {
        let root: ClusterObject
        let ready: Int
        let expected: Int
        /// The live root and the objects that it controls; empty if the root is not in the cluster.
        let family: [ClusterObject]

        var text: String { "\(root.label) has \(ready) of \(expected) pods ready" }
    }

    private func saved(_ facts: any FactReader) async throws -> ObjectsInBackup {
        try await ObjectsInBackup(backup, namespace: namespace, objects: objects, identity: identity, facts)
    }

    /// The roots with ready pods, except for static pods, which come from files on their nodes.
    private func roots(_ then: ReadyPods) -> [ClusterObject] {
        then.roots.filter { !$0.value.isBeingDeleted && $0.controller?["kind"] != .string("Node") }
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let facts = UnboundFacts(facts)
        let saved: ObjectsInBackup
        let plan: ObjectPlan
        do {
            saved = try await self.saved(facts)
            plan = try await saved.plan(overwrites: overwrite, facts)
        } catch is OperatorMessage {
            // `objects.restore` is refused for the same reason, so the plan reports it only there.
            return .unknown(until: RestoreObjects.kind)
        }
        let then = ReadyPods(saved.all)
        let changed = Set(plan.entries.filter(\.isChange).map(\.object.path))
        var waited = roots(then).filter { changed.contains($0.path) }
        if waited.isEmpty { waited = try await shortfalls(then, saved.api, facts).map(\.root) }
        guard !waited.isEmpty else { return .noop("no restored workload lacks ready pods") }
        return .change([
            PlannedChange(
                "wait up to \(timeout.brief) for the ready pods of the backup (reads only)",
                diff: waited.map { "  \($0.label): \(then.count(of: $0))" }
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let saved = try await saved(context.freshFacts())
        let then = ReadyPods(saved.all)
        var lacking: [Shortfall] = []
        var unread: OperatorMessage?
        let _: Awaited<Void> = try await context.watch(within: timeout, every: .seconds(2)) {
            do {
                lacking = try await shortfalls(then, saved.api, context.freshFacts())
                unread = nil
            } catch let failure as FactFailure {
                unread = failure.message
                return .notYet(failure.message.event, next: "")
            }
            // Waiting does not help an object that was never created, unless an operator creates it.
            return lacking.first { !$0.family.isEmpty || $0.root.controller != nil }.map { .notYet($0.text, next: "") }
                ?? .done(())
        }
        if let unread { throw unread }
        guard !lacking.isEmpty else { return StepNote() }
        let events = await warningEvents(saved.api, context)
        throw OperatorMessage(
            .partial,
            lacking.map { "\($0.text): \(reason(for: $0, in: then.graph, events))" }.joined(separator: "; "),
            state: "The restored objects stay, and Kubernetes keeps trying",
            next: "kubectl -n \(namespace) get events; remove the cause, then run objects-restore again to check "
                + "(for slow pods, with --timeout 15m)"
        )
    }

    private func shortfalls(
        _ then: ReadyPods,
        _ api: KubernetesAPI,
        _ facts: any FactReader
    ) async throws -> [Shortfall] {
        let roots = roots(then)
        guard !roots.isEmpty else { return [] }
        let resources = roots.flatMap(then.family).map(\.resource).filter { $0.isCustom || $0.keepsPodsRunning }
        let now = ReadyPods(try await lists(of: resources + Self.ofPods, api, facts))
        return roots.compactMap { root in
            let before = then.count(of: root)
            guard let live = now.graph.all.first(where: { $0.path == root.path }) else {
                let isReplaced = root.controller != nil && now.countBeside(root) >= then.countBeside(root)
                return isReplaced ? nil : Shortfall(root: root, ready: 0, expected: before, family: [])
            }
            let ready = live.value.restoredFrom == backup ? now.updatedCount(of: live) : now.count(of: live)
            let expected = min(before, live.wantedPods ?? before)
            return ready < expected
                ? Shortfall(root: root, ready: ready, expected: expected, family: now.family(of: live)) : nil
        }
    }

    /// These resources show why a workload is not ready, even if only the workload was selected.
    private static let ofPods = [
        ServedResource(group: "", version: "v1", name: "pods", kind: "Pod"),
        ServedResource(group: "apps", version: "v1", name: "replicasets", kind: "ReplicaSet"),
    ]

    private func lists(
        of resources: [ServedResource],
        _ api: KubernetesAPI,
        _ facts: any FactReader
    ) async throws -> [ClusterObject] {
        let byPath = Dictionary(resources.map { ($0.path(in: namespace), $0) }) { first, _ in first }
        let paths = byPath.keys.sorted()
        let live = try await facts.read(
            LiveObjects(api: api, paths: paths, wanted: [], whole: Set(paths)),
            on: api.master.name
        )
        return paths.compactMap { byPath[$0] }.flatMap { live.items(of: $0, in: namespace) }
    }

    /// The warning events of the namespace, newest first.
    ///
    /// The events only add detail to a message, so it is not a failure if they cannot be read.
    private func warningEvents(_ api: KubernetesAPI, _ context: StepContext) async -> [JSONValue] {
        let path = "/api/v1/namespaces/\(namespace)/events?fieldSelector=type%3DWarning"
        let fact = LiveObjects(api: api, paths: [path], wanted: [], whole: [path])
        guard case .seen(let live) = await context.freshFacts().look(at: fact, on: api.master.name) else { return [] }
        func time(_ event: JSONValue) -> String {
            event["lastTimestamp"]?.stringValue ?? event["eventTime"]?.stringValue ?? ""
        }
        return live.objects.values.sorted { time($0) > time($1) }
    }

    /// The reason that Kubernetes gives for a shortfall, redacted.
    ///
    /// The reason may include the output of a probe, which can contain a password.
    private func reason(for shortfall: Shortfall, in saved: ObjectGraph, _ events: [JSONValue]) -> String {
        guard !shortfall.family.isEmpty else {
            let leftOut = saved.reasonToLeaveOut(shortfall.root).map { "it was left out, because \($0.text)" }
            let why = saved.adviceOnOuterOwner(of: shortfall.root) ?? leftOut
            return "it is not in the cluster" + (why.map { "; \($0)" } ?? "")
        }
        let uids = shortfall.family.compactMap { $0.value["metadata", "uid"] }
        let event = events.first { $0["involvedObject", "uid"].map(uids.contains) == true }
        guard let explanation = shortfall.family.flatMap(\.complaints).first ?? event?.reasonAndMessage else {
            return shortfall.root.resource.isCustom
                ? "Kubernetes gives no reason, so check whether its operator runs" : "Kubernetes gives no reason"
        }
        var redactor = Redactor(harmless: [])
        return String(redactor.redacted(explanation.lines.joined(separator: " ")).prefix(400))
    }
}

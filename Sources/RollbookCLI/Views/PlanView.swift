import ClusterModel
import ClusterSteps
import Journal
import RunEngine

/// A plan as an operator reads it before a key is pressed: first the verdict, then the stages.
///
/// Steps with nothing to do are only counted. An obstacle has one line here, and is reported with its remedy after the plan.
struct PlanView {
    /// How much the view shows.
    enum Detail {
        /// As `usual`, without differences.
        case quiet
        case usual
        /// Every step of every host, with commands and paths.
        case verbose
    }

    let plan: Plan
    let detail: Detail
    let outlines: [StepID: StepOutline]
    let causes: SharedCauses
    private let id: String
    private let earlier: Duration?
    private let obstacles: Set<OperatorMessage>
    /// Steps that are blocked only because a host cannot be read.
    private let cutOff: Set<StepID>

    init(plan: Plan, id: String, detail: Detail, earlier: Duration? = nil) {
        self.plan = plan
        self.id = id
        self.detail = detail
        self.earlier = earlier
        causes = SharedCauses(plan.cluster)
        obstacles = Set(plan.obstacles)
        cutOff = plan.cutOffSteps
        outlines = plan.steps.filter(\.isToBeDone).reduce(into: [:]) { $0[$1.id] = StepOutline($1) }
    }

    var text: String {
        let verdict = PlanVerdict(plan, outlines: outlines, isVerbose: detail == .verbose, earlier: earlier)
        return (head + [""] + verdict.lines + stages).map(\.escapedForTerminal).joined(separator: "\n")
    }

    private var head: [String] {
        var lines = [
            "Plan of \(plan.runbook) for cluster \(plan.cluster.id), made \(plan.createdAt)", "  id        \(id)",
        ]
        let inputs = plan.inputs.sorted { $0.key < $1.key }.filter { detail == .verbose || !$0.value.isEmpty }
        if !inputs.isEmpty { lines.append("  inputs    \(inputs.map { "\($0)=\($1)" }.joined(separator: "  "))") }
        lines += (plan.layout ?? []).map { "  layout    \($0)" } + unreadableHosts
        if let without = plan.without { lines.append("  without   \(without.map(\.text).joined(separator: ", "))") }
        if let skipped = plan.skipped { lines.append("  left out  \(skipped.joined(separator: ", "))") }
        if let health = plan.health, detail == .verbose {
            let turns = plan.stages.indices.filter { plan.stages[$0].comparesHealth == true }.map { "\($0 + 1)" }
            let inTurns = turns.isEmpty ? "" : "after each turn of stage \(turns.joined(separator: ", ")), and "
            let except = health.except.isEmpty ? "" : ", except on \(hostList(health.except))"
            lines.append("  health    compared \(inTurns)at the end\(except)")
        }
        return lines
    }

    /// A line for each host that could not be read, or one line if all have the same message, and one remedy for each cause.
    private var unreadableHosts: [String] {
        causes.groups(of: plan.hosts.compactMap(\.unreachable)).flatMap { group in
            let isTogether = Set(group.map(\.event)).count == 1 || (group.count > 20 && detail != .verbose)
            return (isTogether ? causes.merged(group) : group)
                .map { "  host      \($0.place ?? ""): \($0.event)" }
                + (remedy(of: group).map { ["            \($0)"] } ?? [])
        }
    }

    /// What to do about messages with one cause; nil for what is reported after the plan.
    func remedy(of group: [OperatorMessage]) -> String? {
        group.allSatisfy(obstacles.contains) ? nil : causes.merged(group)[0].next.map { "Next: \($0)" }
    }

    /// Whether a gate that is checked at its turn was also checked during planning, in another stage.
    func hasVerdict(of gate: PlannedGate) -> Bool {
        plan.stages.flatMap(\.require).contains { other in
            other.kind == gate.kind && other.parameters == gate.parameters
                && (other.detail != nil || other.closed != nil)
        }
    }

    private var stages: [String] {
        let steps = Dictionary(grouping: plan.steps, by: \.stage)
        let shown = plan.stages.indices.filter { isShown(plan.stages[$0], steps[$0] ?? []) }
        let views = shown.map { StageView(self, index: $0, steps: (steps[$0] ?? []).filter(isShown)) }
        guard detail == .verbose else { return views.isEmpty ? [] : [""] + Self.folded(views) }
        let overview = PlanOverview(plan, stages: shown, hiding: cutOff).lines
        return views.flatMap { [""] + $0.lines } + (overview.isEmpty ? [] : [""] + overview)
    }

    /// Folds consecutive routine stages of an included runbook, such as those of a backup, into one entry.
    private static func folded(_ views: [StageView]) -> [String] {
        var lines: [String] = []
        var rest = views[...]
        while let first = rest.first {
            let routine = rest.prefix { $0.isRoutine && $0.includer != nil && $0.includer == first.includer }
            guard routine.count > 1, let includer = first.includer, let last = routine.last else {
                lines += rest.removeFirst().lines
                continue
            }
            let kinds = routine.flatMap(\.steps).map(\.kind).uniqued
            lines.append("\(first.index + 1)-\(last.index + 1). \(includer)  (\(kinds.joined(separator: ", ")))")
            rest.removeFirst(routine.count)
        }
        return lines
    }

    /// Whether a stage has more to show than that nothing needs to be done.
    private func isShown(_ stage: PlannedStage, _ steps: [PlannedStep]) -> Bool {
        let hasGates = !(stage.require + stage.gates).isEmpty
        // The head of the plan already lists the skipped kinds.
        if steps.isEmpty {
            return detail == .verbose ? hasGates || plan.skipped == nil : hasGates && !stage.batches.isEmpty
        }
        return stage.require.contains { $0.closed != nil || !$0.remarks.isEmpty } || steps.contains(where: isShown)
    }

    private func isShown(_ step: PlannedStep) -> Bool {
        if case .noop = step.decision { return detail == .verbose }
        return !cutOff.contains(step.id)
    }
}

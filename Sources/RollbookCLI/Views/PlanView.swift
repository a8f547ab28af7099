import ClusterModel
import Journal
import RunEngine

/// A plan as an operator reads it before a key is pressed: what is wrong and what will change; what is in order is counted.
///
/// What keeps the plan from being executed is reported after it, with its remedy; here it has one line.
struct PlanView {
    private let plan: Plan
    private let id: String
    /// Also lists what has nothing to do.
    private let isVerbose: Bool
    /// Also shows differences and commands.
    private let showsCommands: Bool
    private let causes: SharedCauses
    private let obstacles: Set<OperatorMessage>
    /// Steps of which nothing more is known than that a host cannot be read.
    private let cutOff: Set<StepID>

    init(plan: Plan, id: String, isVerbose: Bool, showsCommands: Bool = true) {
        self.plan = plan
        self.id = id
        self.isVerbose = isVerbose
        self.showsCommands = showsCommands
        causes = SharedCauses(plan.cluster)
        obstacles = Set(plan.obstacles)
        cutOff = plan.cutOffSteps
    }

    var text: String {
        var lines = [
            "Plan of \(plan.runbook) for cluster \(plan.cluster.id)", "  id        \(id)",
            "  made      \(plan.createdAt)",
        ]
        for (name, value) in plan.inputs.sorted(by: { $0.key < $1.key }) {
            lines.append("  input     \(name)=\(value)")
        }
        lines += unreadableHosts
        if let without = plan.without { lines.append("  without   \(without.map(\.text).joined(separator: ", "))") }
        if let skipped = plan.skipped { lines.append("  left out  \(skipped.joined(separator: ", "))") }
        let steps = Dictionary(grouping: plan.steps, by: \.stage)
        let shown = plan.stages.indices.filter { isShown(plan.stages[$0], steps[$0] ?? []) }
        for index in shown { lines += [""] + text(of: plan.stages[index], index, steps[index] ?? []) }
        let overview = PlanOverview(plan, stages: shown, hiding: cutOff).lines
        lines += (overview.isEmpty ? [] : [""] + overview) + [""] + summary
        return lines.map(\.escapedForTerminal).joined(separator: "\n")
    }

    /// A line for each host that could not be read, or one for all of which the very same is said, and one remedy for a cause.
    private var unreadableHosts: [String] {
        causes.groups(of: plan.hosts.compactMap(\.unreachable)).flatMap { group in
            let isTogether = Set(group.map(\.event)).count == 1 || (group.count > 20 && !isVerbose)
            return (isTogether ? causes.merged(group) : group)
                .map { "  host      \($0.place ?? ""): \($0.event)" }
                + (remedy(of: group).map { ["            \($0)"] } ?? [])
        }
    }

    /// What to do about messages with one cause; nil for what is reported after the plan.
    private func remedy(of group: [OperatorMessage]) -> String? {
        group.allSatisfy(obstacles.contains) ? nil : causes.merged(group)[0].next.map { "Next: \($0)" }
    }

    /// Whether a stage has something to tell besides that all is in order.
    private func isShown(_ stage: PlannedStage, _ steps: [PlannedStep]) -> Bool {
        let hasGates = !(stage.require + stage.gates).isEmpty
        // Of what was left out by name nothing has to be said again.
        if steps.isEmpty { return hasGates || (isVerbose && plan.skipped == nil) }
        return stage.require.contains { $0.closed != nil || !$0.remarks.isEmpty } || steps.contains(where: isShown)
    }

    private func isShown(_ step: PlannedStep) -> Bool {
        if case .noop = step.decision { return isVerbose }
        return !cutOff.contains(step.id)
    }

    private func text(of stage: PlannedStage, _ index: Int, _ steps: [PlannedStep]) -> [String] {
        var lines = ["\(index + 1). \(stage.name)\(pace(of: stage))"]
        for gate in stage.require {
            if let closed = gate.closed {
                lines.append("   gate      \(gate.kind) is CLOSED: \(closed.event)")
            } else {
                lines.append("   gate      \(gate.kind): \(gate.detail ?? "asked when its turn comes")")
            }
            lines += gate.remarks.map { "             note: \($0)" }
        }
        let shown = steps.filter(isShown)
        let groups = groups(of: shown)
        let width = groups.map(\.hosts.count).max() ?? 0
        let kindWidth = shown.map(\.kind.count).max() ?? 0
        for group in groups {
            lines.append("   \(group.hosts.padded(to: width))  \(group.kind.padded(to: kindWidth))  \(group.rows[0])")
            let indent = String(repeating: " ", count: 3 + width + 2 + kindWidth + 2)
            lines += group.rows.dropFirst().map { indent + $0 }
        }
        for gate in stage.gates { lines.append("   then wait for \(gate.kind)") }
        return lines
    }

    /// What some hosts do alike, told once.
    private struct Group {
        let hosts: String
        let kind: String
        let rows: [String]
    }

    /// What will be done on few hosts is told one by one, in the order of the plan; of many hosts, and where nothing will be done,
    /// those that are alike are told together.
    private func groups(of steps: [PlannedStep]) -> [Group] {
        let areMany = Set(steps.map(\.host)).count > 8
        var order: [[String]] = []
        var members: [[String]: [PlannedStep]] = [:]
        for step in steps {
            let key = [step.kind] + alike(step, areMany)
            if members[key] == nil { order.append(key) }
            members[key, default: []].append(step)
        }
        return order.map { key in
            let steps = members[key] ?? []
            return Group(hosts: hostList(steps.map(\.host)), kind: key[0], rows: describe(steps))
        }
    }

    /// What steps of one kind have in common that are told together.
    private func alike(_ step: PlannedStep, _ areMany: Bool) -> [String] {
        switch step.decision {
        case .noop, .warning: describe(step)
        case .blocked(let message): [causes.cause(of: message).description]
        case .change, .unknown: describe(step) + (areMany ? [] : [step.host.text])
        }
    }

    private func pace(of stage: PlannedStage) -> String {
        let hosts = stage.batches.reduce(0) { $0 + $1.count }
        var words: [String] = []
        if hosts == 0 {
            words.append("no hosts")
        } else if stage.batches.count > 1 {
            words.append(
                "\(stage.batches.count) batches of \(stage.batches.map { String($0.count) }.joined(separator: ", "))"
            )
        } else if hosts > 1 {
            words.append("\(hosts) hosts at once")
        }
        if let order = stage.order { words.append(order) }
        if stage.onFailure == .continue { words.append("continues after failures") }
        if let budget = stage.maxFailures { words.append("\(budget) may fail") }
        return words.isEmpty ? "" : "  (\(words.joined(separator: "; ")))"
    }

    /// Rows for steps that are alike.
    private func describe(_ steps: [PlannedStep]) -> [String] {
        let blocked = steps.compactMap { step in
            if case .blocked(let message) = step.decision { message } else { nil }
        }
        guard !blocked.isEmpty else { return describe(steps[0]) }
        return ["BLOCKED: \(causes.merged(blocked)[0].event)"] + (remedy(of: blocked).map { [$0] } ?? [])
    }

    private func describe(_ step: PlannedStep) -> [String] {
        switch step.decision {
        case .noop(let reason): return ["nothing to do: \(reason)"]
        case .warning(let reason, let next): return ["WARNING: \(reason.followed(by: next))"]
        case .unknown(let until): return ["known only after \(until)"]
        case .blocked(let message): return ["BLOCKED: \(message.event)"]
        case .change(let changes):
            var rows = changes.flatMap { change in
                [change.summary] + (showsCommands ? change.diff + change.commands.map { "$ \($0)" } : [])
            }
            if case .irreversible(let reason) = step.reversal { rows.append("cannot be undone: \(reason)") }
            return rows.isEmpty ? ["change"] : rows
        }
    }

    private var summary: [String] {
        var counts = (change: 0, noop: 0, warning: 0, unknown: 0, blocked: 0, cutOff: 0)
        for step in plan.steps {
            switch step.decision {
            case .change: counts.change += 1
            case .noop: counts.noop += 1
            case .warning: counts.warning += 1
            case .unknown: counts.unknown += 1
            case .blocked where cutOff.contains(step.id): counts.cutOff += 1
            case .blocked: counts.blocked += 1
            }
        }
        let hint = counts.noop > 0 && !isVerbose ? " (-v lists them)" : ""
        var words = ["\(counts.change) to do", "\(counts.noop) with nothing to do\(hint)"]
        if counts.warning > 0 { words.append("\(counts.warning) with a warning") }
        if counts.unknown > 0 { words.append("\(counts.unknown) not known yet") }
        if counts.blocked > 0 { words.append("\(counts.blocked) blocked") }
        if counts.cutOff > 0 { words.append("\(counts.cutOff) on hosts that cannot be read") }
        let steps = "\(plan.steps.count) step\(plan.steps.count == 1 ? "" : "s")"
        let radius = BlastRadius(of: plan).text
        return ["\(steps): \(words.joined(separator: ", ")). Planning changed nothing."]
            + [radius.prefix(1).uppercased() + radius.dropFirst() + "."]
            + (obstacles.isEmpty ? [] : ["It cannot be executed now."])
    }
}

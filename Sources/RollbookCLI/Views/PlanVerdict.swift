import ClusterModel
import ClusterSteps
import Journal
import RunEngine

/// What the reader of a plan decides on: whether it can run, what is lost or cannot be undone, who notices, and how long it takes.
struct PlanVerdict {
    private let plan: Plan
    private let active: [(step: PlannedStep, outline: StepOutline)]
    private let isVerbose: Bool
    private let earlier: Duration?

    /// `earlier` is how long the same runbook has usually taken on this cluster.
    init(_ plan: Plan, outlines: [StepID: StepOutline], isVerbose: Bool, earlier: Duration?) {
        self.plan = plan
        self.isVerbose = isVerbose
        self.earlier = earlier
        active = plan.steps.compactMap { step in step.isToBeDone ? outlines[step.id].map { (step, $0) } : nil }
    }

    var lines: [String] {
        let radius = BlastRadius(of: plan).text
        let irreversible = active.compactMap { step, _ in
            if case .irreversible(let reason) = step.reversal { "\(step.kind): \(reason)" } else { nil }
        }
        return [
            verdict, "\(counts). Planning changed nothing.", radius.prefix(1).uppercased() + radius.dropFirst() + ".",
        ]
            + labelled("lost", active.flatMap(\.outline.losses))
            + labelled("cannot be undone", irreversible)
            + labelled("noticed", outage + active.compactMap(\.outline.notice))
            + labelled("down for a while", downtime)
            + labelled("time", active.isEmpty ? [] : [time])
    }

    /// The applications that will have no ready pod.
    private var downtime: [String] {
        guard let forecast = plan.downtime else { return [] }
        if let why = forecast.unknown { return ["unknown: \(why)"] }
        guard !forecast.applications.isEmpty else { return ["no application: each should keep a ready pod"] }
        let shown = forecast.applications.prefix(isVerbose ? .max : 5).map(\.text)
        let more = forecast.applications.count - shown.count
        return shown + (more > 0 ? ["and \(more) more (-v lists them)"] : [])
    }

    private var outage: [String] {
        let masters = plan.cluster.hosts(in: .master).map(\.name)
        let stopsTheOnlyOne = active.contains { step, outline in
            masters == [step.host] && step.takesHostAway == true && outline.part == nil
        }
        return stopsTheOnlyOne ? ["the API may be down while the only master changes"] : []
    }

    private var verdict: String {
        guard plan.obstacles.isEmpty else { return "It cannot be executed now." }
        if plan.exitCode(isCheck: false) == .partial { return "It can be executed, except for what is blocked." }
        return plan.hasChanges ? "It can be executed." : "There is nothing to do."
    }

    private var time: String {
        earlier.map { "earlier runs of \(plan.runbook) took about \($0.brief) here" } ?? "unknown: no earlier run here"
    }

    private func labelled(_ label: String, _ texts: [String]) -> [String] {
        texts.uniqued.enumerated().map { "  \(($0 == 0 ? label : "").padded(to: 16))  \($1)" }
    }

    private var counts: String {
        let cutOff = plan.cutOffSteps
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
        return "\(counted(plan.steps.count, "step")): \(words.joined(separator: ", "))"
    }
}

extension PlannedStep {
    /// Whether it will change something, or may.
    var isToBeDone: Bool {
        switch decision {
        case .change, .unknown: true
        case .noop, .warning, .blocked: false
        }
    }
}

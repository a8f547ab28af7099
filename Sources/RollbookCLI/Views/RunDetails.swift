import ClusterModel
import ClusterSteps
import HTMLReport
import Journal
import RunEngine

/// One recorded run as text and as JSON.
struct RunDetails {
    private let recorded: RecordedRun
    private let plan: Plan

    init(_ recorded: RecordedRun, _ plan: Plan) {
        self.recorded = recorded
        self.plan = plan
    }

    private var state: RunState { recorded.state }
    private var clients: ClientExperience { ClientExperience(plan, state, records: recorded.records) }

    var times: RunTimes { RunTimes(recorded.records, kinds: plan.kindsOfSteps) }

    var text: String {
        var lines = [
            "Run \(recorded.folder.run)", "  runbook   \(plan.runbook)", "  cluster   \(plan.cluster.id)",
            "  plan      \(state.begin?.plan.text ?? "")", "  by        \(by)", "  status    \(status)",
            "  journal   \(recorded.records.count) records, chain verified",
        ]
        if let duration = recorded.duration {
            lines.append("  took      \(RunTime(took: duration, sessions: state.sessions).text)")
        }
        lines += clients.lines.map { "  clients   \($0)" }
        lines += ApplicationHistory(recorded.records).lines(in: plan).map { "  apps      \($0)" }
        let history = HealthHistory(recorded.records)
        lines += history.lines(in: plan).map { "  health    \($0)" }
        lines += history.ignoredNames(in: plan).names.map { "  ignored   \($0)" }
        lines += state.notes(of: plan, inDetail: true).map { "  result    \($0)" }
        lines += StepWarning.all(in: recorded.records).map { "  warning   \($0.host): \($0.text)" }
        if let without = plan.without { lines.append("  without   \(without.map(\.text).joined(separator: ", "))") }
        if let torn = recorded.torn {
            lines.append("  note      \(torn.bytes) bytes of a torn last record are not counted")
        }
        var table = Table(("STEP", .left), ("RESULT", .left), ("TRY", .right), ("TIME", .right), ("", .left))
        for step in plan.steps {
            let known = state[step.id]
            let time = known?.outcome.map { $0.duration > .zero ? $0.duration.brief : "" } ?? ""
            table.add(
                step.id.text,
                known?.phase.rawValue ?? "not started",
                known.map { String($0.attempt) } ?? "",
                time,
                known?.outcome?.message ?? ""
            )
        }
        for (undo, known) in state.steps.filter({ $0.key.text.hasPrefix("undo.") }).sorted(by: { $0.key < $1.key }) {
            let time = known.outcome.map { $0.duration > .zero ? $0.duration.brief : "" } ?? ""
            table.add(undo.text, known.phase.rawValue, String(known.attempt), time, known.outcome?.message ?? "")
        }
        lines += [""] + table.lines
        for problem in SharedCauses(plan.cluster).merged(problems) { lines += ["", problem.description] }
        if let next { lines += ["", "Next: \(next)"] }
        return lines.map(\.escapedForTerminal).joined(separator: "\n")
    }

    var json: JSONValue {
        get throws {
            let steps = try plan.steps.map { step -> JSONValue in
                let known = state[step.id]
                return .object([
                    "step": .string(step.id.text), "host": .string(step.host.text), "kind": .string(step.kind),
                    "state": .string(known?.phase.rawValue ?? "notStarted"),
                    "attempt": .integer(Int64(known?.attempt ?? 0)),
                    "durationMs": known?.outcome.map { .integer($0.duration.milliseconds) } ?? .null,
                    "message": known?.outcome?.message.map { .string($0) } ?? .null, "output": known?.output ?? .null,
                    "stage": .string(plan.stages[step.stage].name), "planned": try JSONValue(encoding: step.decision),
                ])
            }
            let failedRequests = try clients.failures.map { failure -> JSONValue in
                .object([
                    "requests": try JSONValue(encoding: failure.requests),
                    "during": .array(failure.during.map { .string($0.text) }),
                    "after": failure.after.map { .string($0.text) } ?? .null,
                ])
            }
            return .object([
                "v": .integer(1), "run": .string(recorded.folder.run.text), "runbook": .string(plan.runbook),
                "cluster": .string(plan.cluster.id.text), "plan": .string(state.begin?.plan.text ?? ""),
                "status": .string(state.status.rawValue),
                "exitCode": state.end.map { .integer(Int64($0.exitCode.rawValue)) } ?? .null,
                "records": .integer(Int64(recorded.records.count)), "steps": .array(steps),
                "durationMs": recorded.duration.map { .integer($0.milliseconds) } ?? .null,
                "sessions": .integer(Int64(state.sessions)), "problems": state.end?.summary["problems"] ?? .array([]),
                "next": next.map { .string($0) } ?? .null, "failedRequests": .array(failedRequests),
                "downtime": downtime, "times": times.json,
                "warnings": try JSONValue(encoding: StepWarning.all(in: recorded.records)),
            ])
        }
    }

    /// The applications that had no ready pod; null if none is known and not every turn was measured.
    private var downtime: JSONValue {
        let history = ApplicationHistory(recorded.records)
        let all = history.downtimes(in: plan).map { downtime -> JSONValue in
            .object([
                "kind": .string(downtime.application.kind), "name": .string(downtime.application.id),
                "hosts": .array(downtime.hosts.map { .string($0.text) }),
                "durationMs": downtime.isOver ? .integer(downtime.duration.milliseconds) : .null,
                "upperBound": .bool(downtime.isUpperBound),
            ])
        }
        return all.isEmpty && !history.isComplete ? .null : .array(all)
    }

    /// The same details, for the run's HTML page.
    func reported(beside earlier: [EarlierRun]) -> ReportedRun {
        ReportedRun(
            run: recorded.folder.run,
            plan: plan,
            records: recorded.records,
            state: state,
            duration: recorded.duration,
            tornBytes: recorded.torn?.bytes,
            by: by,
            status: status,
            next: next,
            earlier: earlier
        )
    }

    private var by: String {
        guard let by = state.begin?.by else { return "" }
        return "\(by.user)@\(by.host), \(by.program), pid \(by.pid)"
    }

    private var status: String {
        guard let end = state.end else {
            return state.status == .open ? "open: its process is still running, or died" : state.status.rawValue
        }
        return "\(state.status.rawValue), exit code \(end.exitCode.rawValue)"
    }

    private var problems: [OperatorMessage] {
        (try? state.end?.summary["problems"]?.decode([OperatorMessage].self)) ?? []
    }

    /// A step whose outcome a probe could not determine, so an operator must resolve it.
    private var unresolved: StepID? {
        state.steps.filter { $0.value.needsProbe && $0.value.probe?.finding == .cannotTell }.keys.min()
    }

    /// A step that failed and is not retried automatically.
    private var failed: StepID? {
        guard !isAbandoning else { return nil }
        return plan.steps.first { step in
            state[step.id]?.phase == .failed && (step.stepClass == .guarded || step.stepClass == .manual)
        }?.id
    }

    private var isAbandoning: Bool { state.steps.keys.contains { $0.text.hasPrefix("undo.") } }

    private var next: String? {
        guard state.status == .open || state.status == .held else { return nil }
        let run = recorded.folder.run
        let (resume, abandon) = ("rollbook resume \(run)", "rollbook abandon \(run)")
        if let unresolved {
            return
                "\(resume), or if it stays unknown: rollbook resolve \(run) \(unresolved) --as done|not-done --why TEXT"
        }
        // A process that died has stored no command, and neither has an earlier release.
        let stored = state.status == .held ? state.end?.summary["next"]?.stringValue : nil
        if isAbandoning || stored == abandon { return abandon }
        guard let failed else { return stored ?? resume }
        let retry = stored.flatMap { $0 == resume ? nil : $0 } ?? "\(resume) --retry \(failed)"
        return "after fixing the cause: \(retry), or roll it back: \(abandon)"
    }
}
